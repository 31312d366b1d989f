import { posix } from 'node:path';
import { desiredStatesOf } from '../../model/resources/desired-state.ts';
import { pendingSummary } from '../../model/resources/pending-summary.ts';
import { parentsOf } from '../../model/resources/resource.ts';
import type { Pending } from '../../model/task.ts';
import type { Entry } from '../files/support/entry.ts';
import { hostPath } from './paths.ts';

/** By path: the index of the last pending task that removes it, creates it, or creates something below it. */
const pathsOf = pendingSummary(
  () => ({
    removed: new Map<string, number>(),
    created: new Map<string, number>(),
    filled: new Map<string, number>(),
  }),
  (paths, task, at) => {
    for (const { id, state } of desiredStatesOf(task).filter(({ kind }) => kind === 'file')) {
      const isRemoved = state['exists'] === false;
      (isRemoved ? paths.removed : paths.created).set(id, at);
      if (!isRemoved) for (const parent of parentsOf(id)) paths.filled.set(parent, at);
    }
  },
);

/** The index of the last earlier task that is not applied yet and removes the path or a directory above it; -1 if none does. */
export function removedAt(pending: readonly Pending[], path: string): number {
  const { removed } = pathsOf(pending);
  return Math.max(...[path, ...parentsOf(path)].map((each) => removed.get(each) ?? -1));
}

/**
 * Whether something will exist at the path after the earlier tasks that are not applied yet.
 * @param now whether it exists now
 */
export function willExist(pending: readonly Pending[], path: string, now: boolean): boolean {
  const removed = removedAt(pending, path);
  return (
    (now && removed < 0) || (pathsOf(pending).created.get(path) ?? -1) > removed || isParent(pending, path)
  );
}

/** Whether an earlier task that is not applied yet will create something below the path, and so the directory itself. */
export function isParent(pending: readonly Pending[], path: string): boolean {
  return (pathsOf(pending).filled.get(path) ?? -1) > removedAt(pending, path);
}

/** Whether an earlier task that is not applied yet will create the directory of the path. */
export function getsParent(pending: readonly Pending[], path: string): boolean {
  return willExist(pending, posix.dirname(hostPath(path)), false);
}

/** Throws if the parent directory of `path`, or of what it links to, is missing and no earlier task will create it. */
export function requireParent(entry: Entry, path: string, pending: readonly Pending[]): void {
  if (entry.kind === 'broken')
    throw new Error(`${path} is a symbolic link to a path whose directory doesn't exist`);
  if (entry.kind !== 'orphan') return;
  const parent = posix.dirname(path);
  if (!getsParent(pending, path))
    throw new Error(`the directory ${parent} doesn't exist: add directory({ path: '${parent}' }) before it`);
}
