import { handlerTasks } from '../flow/task-handler.ts';
import { notified } from '../handler.ts';
import { supportOf } from '../kinds/support.ts';
import type { Task } from '../task.ts';
import { hasTrait } from '../type-traits.ts';

/** Kinds of resources that only say more about a file. */
const OF_FILES = new Set(['file', 'line', 'state of']);

/** Whether a task never changes its host. */
export function isReadOnly(task: Task): boolean {
  return (
    supportOf(task).undo === 'no need' || task.flushesHandlers === true || task.judge?.hasChanged === false
  );
}

/** Whether the records of a task's change are enough to take all of it back. */
export function isReversible({ hasUndo, always, sideEffects, resources = [] }: Task): boolean {
  if (hasUndo) return true;
  const isOnlyFiles = resources.length > 0 && resources.every(({ kind }) => OF_FILES.has(kind));
  return isOnlyFiles && !always && !sideEffects;
}

/** Whether a task runs the user's code with `changedWhen: false`. It counts as read-only, but it may restart or reload a service. */
export function isUnreported({ judge: evaluate, sideEffects, call }: Task): boolean {
  return evaluate?.hasChanged === false && (sideEffects ?? call) !== undefined;
}

/** Whether the host can run such a task again without the controller. */
export function isRepeatable(task: Task): boolean {
  return hasTrait(task, 'runsScript') && task.always && task.options.as === undefined;
}

/** Why `confirmed` rejects a task, and what to do about it; undefined if the host can roll it back. */
export function rejectionByConfirmed(task: Task): readonly [what: string, next: string] | undefined {
  if (notified(task).some(handlerTasks))
    return [
      `confirmed can't revert "${task.title}", because its handler is a list of tasks`,
      'move it outside confirmed(), or give the handler a script',
    ];
  const cell = supportOf(task).confirmed;
  if (cell === 'yes' || isReadOnly(task) || (cell === 'if reversible' && isReversible(task)))
    return undefined;
  return [
    `confirmed can't revert "${task.title}"`,
    'move it outside confirmed(); a command that activates a file can be its handler, and a custom task type can have undo',
  ];
}
