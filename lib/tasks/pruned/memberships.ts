// `user` only adds groups, so a user stays in a group that has left the task. A file beside the records lists the groups that the task has had.

import { argumentsOf } from '../../model/arguments/arguments-of.ts';
import type { Task } from '../../model/task.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { hashName, itemsOf } from './items.ts';
import { GROUPS, type Records } from './records.ts';

/** A user of a block, now or in an earlier run. */
export interface Membership {
  readonly file: string;
  readonly user: string;
  /** The supplementary groups that the block's tasks list. */
  readonly listed: readonly string[];
  /** The groups that the user still has, although they have left the block. */
  readonly kept: readonly string[];
}

export function groupsPrefix(block: string, host: string): string {
  return `${block}/${GROUPS}${hashName(host)}`;
}

/** The arguments of the `user` tasks among these. */
export function usersIn(
  tasks: readonly Task[],
): readonly { name: string; groups?: readonly string[]; onlyGroups?: boolean }[] {
  return tasks.flatMap((task) => (itemsOf(task)?.[0]?.type === 'user' ? Object(argumentsOf(task)) : []));
}

/** @param prefix from {@link groupsPrefix} */
export function membershipsOf(
  prefix: string,
  tasks: readonly Task[],
  { files, members = {} }: Omit<Records, 'directory'>,
): readonly Membership[] {
  const users = usersIn(tasks);
  const recorded = new Map<string, readonly string[]>();
  for (const [file, text = ''] of files) {
    const stored = file.startsWith(prefix) && orUndefined(() => JSON.parse(text));
    if (stored) recorded.set(stored.user, stored.groups);
  }
  return [...new Set([...users.map(({ name }) => name), ...recorded.keys()])].map((user) => {
    const listed = users.flatMap(({ name, groups = [] }) => (name === user ? groups : []));
    const kept = (recorded.get(user) ?? []).filter(
      (group) => !listed.includes(group) && members[group]?.includes(user),
    );
    return { file: prefix + hashName(user), user, listed, kept };
  });
}

/** The content of the user's file; undefined if it needs none. */
export function membershipText({ user, listed, kept }: Membership): string | undefined {
  const groups = [...new Set([...listed, ...kept])].sort();
  return groups.length > 0 ? JSON.stringify({ version: 1, user, groups }) : undefined;
}
