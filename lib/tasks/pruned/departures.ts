// Decides what happens to the resources that have left a block.

import { prunedBlockOf } from '../../model/flow/pruning.ts';
import type { Task } from '../../model/task.ts';
import { someOf } from '../../util/text/some-of.ts';
import { CREATED, type PrunedRecord, recordFile } from './records.ts';
import { usesOf } from './uses.ts';

export type Recorded = readonly [file: string, record: PrunedRecord];

/** The records of a host, as one block sees them. */
export interface BlockRecords {
  /** The texts of all blocks' files. */
  readonly files: ReadonlyMap<string, string | undefined>;
  readonly records: ReadonlyMap<string, PrunedRecord>;
  /** The block's records for this host, and for hosts that the inventory does not have. */
  readonly own: readonly Recorded[];
  /** Those of them that no task lists, in the order of their removal. */
  readonly left: readonly Recorded[];
  isOwned(record: PrunedRecord): boolean;
  /** Writes a file, or removes it. */
  set(file: string, text?: string): void;
}

export interface Departures {
  readonly removed: readonly Recorded[];
  /** Another task or block manages them now. */
  readonly taken: readonly Recorded[];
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
  const found: Record<keyof Departures, Recorded[]> = { removed: [], taken: [], unowned: [] };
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
    if (manager || heirs.length > 0 || record.names.some((name) => managed.has(name)))
      found.taken.push([file, record]);
    else if (isOwned(record)) found.removed.push([file, record]);
    else if (uses.length === 0) {
      found.unowned.push([file, record]);
      continue;
    }
    set(file + CREATED);
    set(file);
  }
  return found;
}

export function labelsOf(some: readonly Recorded[]): string {
  return someOf(
    some.flatMap(([, { label }]) => label || []),
    5,
  );
}
