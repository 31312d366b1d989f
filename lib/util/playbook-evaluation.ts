import { perRun } from './run-scope.ts';

/** Wraps the import of the playbook and its `make`. A worker on Temporal sets it, to tell this code from the inventory's code. */
export const playbookEvaluation = perRun(() => ({ run: <T>(work: () => T): T => work() }));
