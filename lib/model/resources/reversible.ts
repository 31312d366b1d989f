import type { Task } from '../task.ts';

/** Kinds of resources that only say more about a file. */
const OF_FILES = new Set(['file', 'line', 'state of']);

/** Whether a task never changes its host. */
export function isReadOnly({ wait, judge, download, flushesHandlers }: Task): boolean {
  return (wait ?? download) !== undefined || flushesHandlers === true || judge?.hasChanged === false;
}

/** Whether the records of a task's change are enough to take all of it back. */
export function isReversible({ hasUndo, always, sideEffects, resources = [] }: Task): boolean {
  if (hasUndo) return true;
  const isOnlyFiles = resources.length > 0 && resources.every(({ kind }) => OF_FILES.has(kind));
  return isOnlyFiles && !always && !sideEffects;
}
