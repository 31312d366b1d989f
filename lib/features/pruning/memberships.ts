// Reads the files `.groups_HASH`, which list the groups of a user on hosts that have no records of memberships yet.

import { removableMember } from '../../tasks/accounts/membership.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { hashName } from './items.ts';
import type { PrunedRecord, RecordFiles } from './record.ts';
import { recordFile } from './records.ts';

/** The start of the paths of these files. */
export function groupsPrefix(block: string, host: string): string {
  return `${block}/.groups_${hashName(host)}`;
}

/** The changes that replace these files with records. */
export function convertedGroups(block: string, host: string, files: RecordFiles): RecordFiles {
  const changes = new Map<string, string | undefined>();
  for (const [file, text] of files) {
    if (text === undefined || !file.startsWith(groupsPrefix(block, host))) continue;
    const { user = '', groups = [] }: { user?: string; groups?: string[] } =
      orUndefined(() => JSON.parse(text)) ?? {};
    for (const group of groups) {
      const { isCreated: _, names, ...item } = removableMember(user, group);
      const place = { host, order: 0, names: names.map(hashName) };
      const record: PrunedRecord = { version: 2, ...place, ...item, handlers: [], hasSecrets: false };
      const target = recordFile(block, record);
      if (!files.get(target)) changes.set(target, JSON.stringify(record));
    }
    changes.set(file, undefined);
  }
  return changes;
}
