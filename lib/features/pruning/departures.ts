// Decides what happens to the resources that have left a block.

import { argumentsOf } from '../../model/arguments-of.ts';
import type { Task } from '../../model/task.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import type { PruneContext } from './block.ts';
import { prunedBlockOf } from './block.ts';
import { knownItemsOf } from './items.ts';
import { isAccess, type PrunedRecord, type Recorded } from './record.ts';
import { CREATED, recordFile } from './records.ts';
import { removalTask } from './removal.ts';
import { usesOf } from './uses.ts';

/** The records of a host, as one block sees them. */
export interface BlockRecords {
  /** The texts of all blocks' files. */
  readonly files: ReadonlyMap<string, string | undefined>;
  readonly records: ReadonlyMap<string, PrunedRecord>;
  /** The block's records that no task lists, in the order of their removal. They are for this host, or for hosts that the inventory does not have. */
  readonly left: readonly Recorded[];
  isOwned(record: PrunedRecord): boolean;
  /** Writes a file, or removes it. */
  set(file: string, text?: string): void;
}

export interface Departures {
  readonly removed: readonly Recorded[];
  /** The block has not created them, and no task concerns them. Their records are unchanged. */
  readonly unowned: readonly Recorded[];
}

/**
 * Updates the records of what has left the block.
 * @param tasks all tasks of the host
 * @param managed the hashed names of further resources that the run manages
 */
export function settle(
  { files, records, left, isOwned, set }: BlockRecords,
  host: string,
  tasks: readonly Task[],
  managed: ReadonlySet<string>,
): Departures {
  const byName = usesOf(tasks);
  const found: Record<keyof Departures, Recorded[]> = { removed: [], unowned: [] };
  for (const [file, record] of left) {
    const uses = record.names.flatMap((name) => byName.get(name) ?? []);
    // The file name also identifies a damaged record of another block.
    const isHeir = (other: string) =>
      records.get(other)?.names[0] === record.names[0] || other.endsWith(file.slice(file.indexOf('/')));
    const heirs = [...files].flatMap(([other, text]) =>
      text !== undefined && other !== file && isHeir(other) ? other : [],
    );
    const manager = uses.find(({ how }) => how === 'manages');
    if (!manager && uses.some(({ how }) => how === 'needs')) continue;
    const next = manager && prunedBlockOf(manager.task)?.name;
    const moved = next && recordFile(next, { host, names: manager.names });
    if (moved === file) continue;
    if (moved && !files.get(moved)) set(moved, JSON.stringify({ ...record, host }));
    if (isOwned(record)) for (const heir of [moved || [], heirs].flat()) set(heir + CREATED, 'true');
    const isTaken = manager || heirs.length > 0 || record.names.some((name) => managed.has(name));
    if (!isTaken && isOwned(record)) found.removed.push([file, record]);
    else if (!isTaken && uses.length === 0 && record.want['alwaysLocks'])
      found.removed.push([file, onlyLocked(record)]);
    else if (!isTaken && uses.length === 0) {
      found.unowned.push([file, record]);
      continue;
    }
    set(file + CREATED);
    set(file);
  }
  return found;
}

/** The removal of an account that the block has not created. Unlike the first lock, it fails the host if it can't lock. */
function onlyLocked(record: PrunedRecord): PrunedRecord {
  const { want } = record;
  return {
    ...record,
    want: { ...want, script: want['lock'], result: 'locked, and kept without adopt: true', isKept: true },
  };
}

/**
 * Drops what needs no removal of its own: the groups of an account that is removed, or whose task has `onlyGroups`, and the keys that
 * such a removed account had before the block.
 * @param tasks those of the block
 */
export function withoutImplied(
  { removed, unowned }: Departures,
  tasks: readonly Task[],
  { set }: BlockRecords,
): Departures {
  const accounts = accountsIn(removed);
  const exact = tasks
    .filter((task) => knownItemsOf(task)?.at(-1)?.type === 'user')
    .map(argumentsOf)
    .flatMap(({ name, groups, onlyGroups }) => (groups && onlyGroups ? [name] : []));
  const isMember = ([, { type, want }]: Recorded) =>
    type === 'member' && [...accounts, ...exact].includes(want['user']);
  const isKey = ([, { type, want }]: Recorded) =>
    type === 'key' && want['path'] === undefined && accounts.includes(want['user']);
  const implied = unowned.filter((each) => isMember(each) || isKey(each));
  for (const [file] of implied) set(file);
  return {
    removed: removed.filter((each) => !isMember(each)),
    unowned: unowned.filter((each) => !implied.includes(each)),
  };
}

/** The names of the users among these resources. */
export function accountsIn(some: readonly Recorded[]): readonly unknown[] {
  return some.flatMap(([, { type, want }]) => (type === 'user' ? [want['name']] : []));
}

/**
 * Names the resources that stay because the block has not created them. Later runs name them again as long as they give access.
 * @returns those whose records are no longer needed
 */
export async function reportUnowned(
  block: string,
  unowned: readonly Recorded[],
  tasks: readonly Task[],
  { query, keeps, warn }: PruneContext,
): Promise<readonly Recorded[]> {
  const obsolete: Recorded[] = [];
  for (const [file, record] of unowned) {
    const { type, label } = record;
    const text = `pruned "${block}" keeps ${label}, which it has not created`;
    if (isAccess(record) || type === 'firewall') {
      const { probe, assess } = removalTask(record, { name: block, force: false }, [], true, tasks);
      const reply = await query({ ...probe, name: label, parse: (whole) => whole });
      // The removal of the SSH port's rule would be rejected.
      const { changes, warnings = [] } = orUndefined(() => assess(reply, [])) ?? {};
      if (type === 'firewall') for (const each of warnings) warn(each);
      if (label && changes?.length !== 0) {
        const next =
          'to remove it, give the block adopt: true; to keep it, move its task outside the block for one run';
        keeps({ block, what: text, next, isAccess: isAccess(record) });
        continue;
      }
    } else if (label) warn(`${text}: remove it with a task of its own`);
    obsolete.push([file, record]);
  }
  return obsolete;
}
