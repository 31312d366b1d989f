import { sharedValue } from './shared.ts';

/** Hooks with which a worker on Temporal observes the inputs of a playbook. Its process has only one run. */
interface PlaybookEvaluation {
  /** Wraps the import of the playbook and its `make`, to tell this code from the inventory's code. */
  load<T>(work: () => T): T;
  /** Wraps a step, or a function that returns tasks. */
  tasks<T>(work: () => T): T;
  /** Reports that a template reads an environment variable. */
  lookUp(name: string): void;
}

export const playbookEvaluation: PlaybookEvaluation = sharedValue('playbook-evaluation.1', () => ({
  load: (work) => work(),
  tasks: (work) => work(),
  lookUp() {},
}));
