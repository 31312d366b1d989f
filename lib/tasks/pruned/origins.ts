// The file that names a block's playbook, so that the playbook notices if it loses the block. 0.3.0 ignores it.

import { ORIGIN } from '../../model/flow/pruning.ts';
import { type Script, sh } from '../../util/sh.ts';
import { hashName } from './items.ts';
import { parseRecords, type RecordFiles } from './records.ts';

export function originFile(block: string, host: string): string {
  return `${block}/${ORIGIN}${hashName(host)}`;
}

/** Starts no program, because it precedes each change of a first run. */
export function writeNote(file: string, text: string): Script {
  return sh`printf '%s\n' ${text} >"$records"/${file}`;
}

/** The block's origins for hosts that have no record in it. */
export function staleOrigins(block: string, files: RecordFiles): readonly string[] {
  const own = new Map([...files].filter(([file]) => file.startsWith(`${block}/`)));
  const needed = new Set([...parseRecords(own).values()].map(({ host }) => originFile(block, host)));
  return [...own.keys()].filter((file) => file.includes(`/${ORIGIN}`) && !needed.has(file));
}
