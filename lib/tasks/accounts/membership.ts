// A supplementary group of a user, as a resource of a `pruned` block.

import { defineTask } from '../../model/define-task.ts';
import type { Removable } from '../../model/resources/removable.ts';
import { type Script, sh } from '../../util/sh.ts';
import type { UserState } from './user-state.ts';

interface MemberRemoval {
  readonly user: string;
  readonly group: string;
  /** The groups that tasks still list. One of them may be another name of this group. */
  readonly listed: readonly string[];
}

/** The resource for one entry of `groups`. */
export function removableMember(user: string, group: string): Required<Removable<UserState>> {
  const label = `membership of ${user} in ${group}`;
  return {
    type: 'member',
    names: [label],
    want: { user, group },
    label,
    isCreated: (_, { account, aliases }) => !account?.groups.includes(group) && !aliases?.has(group),
  };
}

/** Removes a user from a local group. */
export const removeMember = defineTask<MemberRemoval, boolean>({
  name: 'removal',
  title: ({ user, group }) => `membership of ${user} in ${group} absent`,
  resources: ({ user }) => [{ kind: 'user', id: user, state: { exists: true } }],
  fact: (want) => ({
    name: `membership of ${want.user} in ${want.group}`,
    script: sh`${printMember(want)}
for group in ${want.listed}; do
  [ "$(getent group "$group" | cut -d: -f3)" != "$(getent group ${want.group} | cut -d: -f3)" ] || echo listed
done`,
    parse: ({ stdout }) => stdout === 'member',
  }),
  diff: (isMember) => (isMember ? [{ what: 'membership', from: 'present', to: 'absent' }] : []),
  undo: (want) => ({
    values: [
      {
        name: `membership of ${want.user} in ${want.group}`,
        read: printMember(want),
        restore: sh`usermod -a -G ${want.group} ${want.user}`,
      },
    ],
  }),
  apply: ({ user, group }) => sh`gpasswd -d ${user} "$(getent group ${group} | cut -d: -f1)"`,
});

function printMember({ user, group }: MemberRemoval): Script {
  return sh`case ,$(getent group ${group} | cut -d: -f4), in *,${user},*) echo member ;; esac`;
}
