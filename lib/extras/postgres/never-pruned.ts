import { type Task, unpruned } from '../../index.ts';

/** The task, which a `pruned` block does not record, and so never removes. */
export function neverPruned(task: Task): Task {
  return unpruned(task)[0] as Task;
}
