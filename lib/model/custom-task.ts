import { defineTask as defineType } from './define-task.ts';
import type { GivenTaskOptions, Task, TaskType } from './task.ts';

/** Another name for {@link TaskType}. */
export type FactTaskType<Want, State> = TaskType<Want, State>;

/**
 * Turns a task type into a function that playbooks can call: `const file = defineTask(fileType)`, then
 * `file({ path: … })`. That function throws the error of the type's `validate` for invalid arguments.
 */
export function defineTask<Want, State>(
  type: TaskType<Want, State>,
): (want: Want, options?: GivenTaskOptions) => Task {
  if (typeof type.fact !== 'function') {
    const repair = 'probe' in type ? 'replace probe and parse with' : 'add';
    throw new Error(
      `the task type ${type.name} needs the function fact, which reads its state: ${repair} fact: (want) => defineFact({ name, script, parse })`,
    );
  }
  return defineType(type, !type.argumentShape);
}
