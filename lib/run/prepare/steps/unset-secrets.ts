import type { Task } from '../../../model/task.ts';
import { isTemplatedTask } from '../../../model/vars/templated-task.ts';
import { hasUnsetSecrets, UnsetSecret } from '../../../model/vars/unset-secret.ts';
import { ComposedSecret, Secret } from '../../../util/secrets/secret.ts';
import { Script } from '../../../util/sh.ts';

/** Causes the warning `unset-secret` for the arguments and options of the selected tasks, also if only a change would read them. */
export function checkUnsetSecrets(tasks: readonly Task[], isSelected: (task: Task) => boolean): void {
  if (!hasUnsetSecrets()) return;
  const seen = new Set<object>();
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || seen.has(value)) return;
    seen.add(value);
    if (value instanceof UnsetSecret) value.reveal();
    else if (value instanceof Secret) visit(ComposedSecret.partsOf(value));
    else if (value instanceof Script) visit(value.secrets);
    // A getter may need facts, so it must not run.
    else for (const slot of Object.values(Object.getOwnPropertyDescriptors(value))) visit(slot.value);
  };
  // A template uses only the variables that it reads.
  for (const task of tasks.filter(isSelected))
    if (!isTemplatedTask(task)) visit([task.unsetSecrets, task.given?.(), task.options]);
}
