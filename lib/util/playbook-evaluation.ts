import { sharedValue } from './shared.ts';

/** Hooks with which a worker on Temporal observes the inputs of a playbook. Its process has only one run. */
interface PlaybookEvaluation {
  /** Wraps the import of the playbook and its `make`, to tell this code from the inventory's code. */
  load<T>(work: () => T): T;
  /** Wraps a step, or a function that returns tasks. @param mayWait whether the code may continue after an `await` */
  tasks<T>(work: () => T, mayWait: boolean): T;
  /** Reports that a template reads an environment variable. */
  lookUp(name: string): void;
  /** Replaces the hosts' clocks in `ansible_date_time`, because each part of the run reads the facts again. */
  epoch?: number | undefined;
}

export const playbookEvaluation: PlaybookEvaluation = sharedValue('playbook-evaluation.1', () => ({
  load: (work) => work(),
  tasks: (work) => work(),
  lookUp() {},
}));
