import { posix } from 'node:path';
import type { Pending } from '../../model/task.ts';
import type { Entry } from './entry.ts';

/** Whether an earlier task that is not applied yet (check mode) has a claim that `matches`. */
export function isPending(
  pending: readonly Pending[],
  matches: (claim: string, value: string) => boolean,
): boolean {
  return pending.some(({ claims }) => Object.entries(claims).some(([claim, value]) => matches(claim, value)));
}

/**
 * Whether something will exist at the path after the earlier tasks that are not applied yet.
 * @param now whether it exists now
 */
export function willExist(pending: readonly Pending[], path: string, now: boolean): boolean {
  if (isRemovedWithParent(pending, path)) return false;
  const claimed = pending.map(({ claims }) => claims[`file ${path}`]).findLast((word) => word !== undefined);
  return claimed === undefined ? now || isParent(pending, path) : claimed !== 'absent';
}

/** Whether an earlier task that is not applied yet removes a directory above the path, and no later one creates the path again. */
export function isRemovedWithParent(pending: readonly Pending[], path: string): boolean {
  const own = `file ${path}/`;
  let isRemoved = false;
  for (const [claim, value] of pending.flatMap(({ claims }) => Object.entries(claims))) {
    if (`${claim}/`.startsWith(own)) isRemoved &&= value === 'absent';
    else if (own.startsWith(`${claim}/`)) isRemoved ||= value === 'absent';
  }
  return isRemoved;
}

/** Whether an earlier task that is not applied yet will create something below the path, and so the directory itself. */
export function isParent(pending: readonly Pending[], path: string): boolean {
  return isPending(pending, (claim, value) => value !== 'absent' && claim.startsWith(`file ${path}/`));
}

/** Throws if the parent directory of `path`, or of what it links to, is missing and no earlier task will create it. */
export function requireParent(entry: Entry, path: string, pending: readonly Pending[]): void {
  if (entry.kind === 'broken')
    throw new Error(`${path} is a symbolic link to a path whose directory doesn't exist`);
  if (entry.kind !== 'orphan') return;
  const parent = posix.dirname(path);
  if (!willExist(pending, parent, false))
    throw new Error(`the directory ${parent} doesn't exist: add directory({ path: '${parent}' }) before it`);
}
