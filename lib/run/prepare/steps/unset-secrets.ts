import type { Task } from '../../../model/task.ts';
import { isTemplatedTask } from '../../../model/templated-task.ts';
import { nestedValues } from '../../../validation/mistakes/nested-values.ts';
import { hasUnsetSecrets, UnsetSecret } from '../../../validation/schema/unset-secret.ts';

/** Raises the rule `unset-secret` for the arguments and options of the selected tasks, also if only a change would read them. */
export function checkUnsetSecrets(tasks: readonly Task[], isSelected: (task: Task) => boolean): void {
  if (!hasUnsetSecrets()) return;
  // A template uses only the variables that it reads.
  const used = tasks.filter((task) => isSelected(task) && !isTemplatedTask(task));
  for (const value of nestedValues(used.map((task) => [task.unsetSecrets, task.given?.(), task.options])))
    if (value instanceof UnsetSecret) value.reveal();
}
