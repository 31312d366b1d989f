import { posix } from 'node:path';
import { pendingSummary } from '../../model/pending-summary.ts';
import type { Pending } from '../../model/task.ts';
import type { Entry } from '../files/support/entry.ts';

/** By claim: its last value, and the position of the last claim that removes it, creates it, or creates something below it. */
const pathsOf = pendingSummary(
  () => ({
    count: 0,
    values: new Map<string, string>(),
    removed: new Map<string, number>(),
    created: new Map<string, number>(),
    filled: new Map<string, number>(),
  }),
  (paths, { claims }) => {
    for (const [claim, value] of Object.entries(claims)) {
      paths.count += 1;
      paths.values.set(claim, value);
      (value === 'absent' ? paths.removed : paths.created).set(claim, paths.count);
      if (value !== 'absent') for (const parent of parentsOf(claim)) paths.filled.set(parent, paths.count);
    }
  },
);

function parentsOf(claim: string): readonly string[] {
  return [...claim.matchAll(/\//g)].map(({ index }) => claim.slice(0, index));
}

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
  const claimed = pathsOf(pending).values.get(`file ${path}`);
  return claimed === undefined ? now || isParent(pending, path) : claimed !== 'absent';
}

/** Whether an earlier task that is not applied yet removes a directory above the path, and no later one creates the path again. */
export function isRemovedWithParent(pending: readonly Pending[], path: string): boolean {
  const { removed, created, filled } = pathsOf(pending);
  if (removed.size === 0) return false;
  const own = `file ${path}`;
  const made = Math.max(created.get(own) ?? 0, filled.get(own) ?? 0);
  return parentsOf(own).some((parent) => (removed.get(parent) ?? 0) > made);
}

/** Whether an earlier task that is not applied yet will create something below the path, and so the directory itself. */
export function isParent(pending: readonly Pending[], path: string): boolean {
  return pathsOf(pending).filled.has(`file ${path}`);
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
