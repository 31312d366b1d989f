// The files that name a block's playbook, so that the playbook notices if it loses the block.

import { ORIGIN } from '../../model/flow/pruning.ts';
import { hashName } from '../../model/pruned/items.ts';
import { parseRecords, type RecordFiles } from '../../model/pruned/record.ts';

/** The path of a block's origin for an inventory host. */
export function originFile(block: string, host: string): string {
  return `${block}/${ORIGIN}${hashName(host)}`;
}

/** The block's origins for hosts that have no record in it. */
export function staleOrigins(block: string, files: RecordFiles): readonly string[] {
  const own = new Map([...files].filter(([file]) => file.startsWith(`${block}/`)));
  const needed = new Set([...parseRecords(own).values()].map(({ host }) => originFile(block, host)));
  return [...own.keys()].filter((file) => file.includes(`/${ORIGIN}`) && !needed.has(file));
}
