// The record of a resource of a `pruned` block, as a host stores it.

import type { StoredOptions } from '../../model/stored-handler.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { sha256Of } from '../../util/sha256.ts';
import { someOf } from '../../util/text/some-of.ts';
import type { Item } from './items.ts';

/** Version 2 adds the type `member`, and version 3 `alwaysLocks` in `want`. All other records have version 1. */
const VERSIONS: readonly unknown[] = [1, 2, 3];
const ACCESS_FILES = /^\/etc\/(?:sudoers|doas\.conf)|authorized_(?:keys|principals)/;

/** The record of one resource. */
export interface PrunedRecord extends Omit<Item, 'isCreated'> {
  readonly version: number;
  /** The inventory name. One machine may have several. */
  readonly host: string;
  /** Its position in the list. */
  readonly order: number;
  readonly as?: string | undefined;
  /** A handler with tasks has no script. */
  readonly handlers: readonly (StoredOptions & { readonly name: string; readonly script?: string })[];
  readonly hasSecrets: boolean;
  /** For a follow-up task of `withResult`: the name of the first task's resource, or an empty string. */
  readonly source?: string | undefined;
  /** For a record that comes from a server's list: who has written it, if that may be another block with the same name. */
  readonly listedBy?: string | undefined;
}

/** The content of files, by their path within the directory of all blocks. Undefined stands for a removal. */
export type RecordFiles = ReadonlyMap<string, string | undefined>;

/** A record with the path of its file. */
export type Recorded = readonly [file: string, record: PrunedRecord];

/** Reads the output of grep. */
export function filesIn(text: string): RecordFiles {
  const rows = [...text.matchAll(/^\.\/([\w.-]+\/\.?\w+(?:\.created)?):([^\n]*)/gm)];
  return new Map(rows.map(([, file = '', row]) => [file, row] as const).sort());
}

/** False for the other files in the directory of a block. */
export function isRecordFile(file: string): boolean {
  return /\/\w+$/.test(file);
}

/** Omits damaged records, and records of a later format. */
export function parseRecords(files: RecordFiles): ReadonlyMap<string, PrunedRecord> {
  const records = new Map<string, PrunedRecord>();
  for (const [file, text] of files) {
    const record: PrunedRecord | undefined =
      text && isRecordFile(file) ? orUndefined(() => JSON.parse(text)) : undefined;
    if (record && VERSIONS.includes(record.version) && Array.isArray(record.names)) records.set(file, record);
  }
  return records;
}

/** Whether a resource lets somebody in: an account, also of a custom type with `lock`, a key, a membership, a sudo rule or an open port. */
export function isAccess({ type, want }: Pick<Item, 'type' | 'want'>): boolean {
  if (['user', 'key', 'member', 'firewall'].includes(type)) return want['state'] !== 'closed';
  if ('lock' in want) return true;
  return !['directory', 'emptied'].includes(String(want['kind'])) && ACCESS_FILES.test(String(want['path']));
}

/** Stands for the address of a resource's server. */
export function serverKey({ want }: PrunedRecord): string {
  return sha256Of(String(want['identify']), 16);
}

/** Names the first few resources. */
export function labelsOf(some: readonly Recorded[]): string {
  return someOf(
    some.flatMap(([, { label }]) => label || []),
    5,
  );
}
