// `user` only adds groups, so a user stays in a group that has left the task. A file beside the records lists the groups that the task has had.

import { argumentsOf } from '../../model/arguments/arguments-of.ts';
import type { Task } from '../../model/task.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { hashName, itemsOf } from './items.ts';
import { GROUPS, type Records } from './records.ts';

/** A user of a block, with the supplementary groups that its tasks list. */
export interface Membership {
  readonly file: string;
  readonly user: string;
  readonly groups: readonly string[];
}

export function membershipsOf(block: string, host: string, tasks: readonly Task[]): readonly Membership[] {
  const users = new Map<string, readonly string[]>();
  for (const task of tasks.filter((each) => itemsOf(each)?.[0]?.type === 'user')) {
    const { name, groups = [] } = argumentsOf(task) as { name: string; groups?: readonly string[] };
    users.set(name, [...(users.get(name) ?? []), ...groups]);
  }
  return [...users].map(([user, groups]) => ({
    file: `${groupsPrefix(block, host)}${hashName(user)}`,
    user,
    groups,
  }));
}

export function groupsPrefix(block: string, host: string): string {
  return `${block}/${GROUPS}${hashName(host)}`;
}

/** The groups that the user still has, although they have left the list. */
export function keptGroups(
  { file, user, groups }: Membership,
  { files, members = {} }: Records,
): readonly string[] {
  const recorded: readonly string[] = orUndefined(() => JSON.parse(files.get(file) ?? '').groups) ?? [];
  return recorded.filter((group) => !groups.includes(group) && members[group]?.includes(user));
}

/** The content of the user's file; undefined if it needs none. */
export function membershipText(membership: Membership, records: Records): string | undefined {
  const groups = [...new Set([...membership.groups, ...keptGroups(membership, records)])].sort();
  return groups.length > 0 ? JSON.stringify({ version: 1, groups }) : undefined;
}
