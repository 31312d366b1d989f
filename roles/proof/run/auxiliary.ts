import type { Task } from '../../../lib/index.ts';

/** Marks a task that only maintains the test's own files and processes, so that the log lists it only with `-v`. */
export function auxiliary(task: Task): Task {
  return { ...task, isAuxiliary: true };
}
