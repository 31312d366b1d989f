import { defineTask } from '../../model/define-task.ts';
import { primaryUsers, willHaveAccount } from '../../model/resources/accounts.ts';
import { pendingStates } from '../../model/resources/predicted.ts';
import type { BuiltInType, Change, Pending } from '../../model/task.ts';
import { type Script, sh } from '../../util/sh.ts';
import type { NonNegativeInteger } from '../../util/shapes/scalars.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { ACCOUNT, validateName } from '../support/names.ts';
import { forChanges } from '../support/programs.ts';
import { isNew } from '../support/removable.ts';
import { accountProgram } from './account.ts';
import { withReservedIds } from './former-users.ts';

/** The task manages a Unix group. */
export interface GroupWant {
  /** The group name. LDAP and Active Directory names work too. */
  readonly name: string;
  /** The numeric id. Default: unchanged, or the next free one. */
  readonly gid?: NonNegativeInteger | undefined;
  /** For a new group: take a gid from the system's range. */
  readonly system?: boolean | undefined;
  /** The desired state. Default `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
}

/** The group's gid; undefined if the group does not exist. */
export interface GroupState {
  readonly gid?: number | undefined;
  /** Only for `absent`: the local users whose primary group it is. */
  readonly users?: readonly string[];
  /** Its supplementary members, separated by commas. Only for `absent`, and if it has any. */
  readonly members?: string;
}

export const groupType: BuiltInType<GroupWant, GroupState> = {
  name: 'group',
  argumentShape: SHAPES.GroupWant,
  title: ({ name, state }) => `group ${name}${state === 'absent' ? ' absent' : ''}`,
  resources: ({ name, state = 'present', gid }) => [
    {
      kind: 'group',
      id: name,
      state: { exists: state !== 'absent', gid },
    },
  ],
  validate: ({ name }) => validateName('group', name, ACCOUNT),
  fact: ({ name, state }) => ({
    name: `group ${name}`,
    script: state === 'absent' ? absenceProbe(name) : sh`getent group ${name} || echo absent`,
    parse: (reply) => parse(reply, name, state === 'absent'),
  }),
  programs: ({ state }) => [
    accountProgram(state === 'absent' ? 'groupdel' : 'groupadd', forChanges('group')),
    accountProgram('groupmod', forChanges('gid')),
  ],
  builtInRemoval: ({ name }, id) => [{ type: 'group', names: [id], want: { name }, isCreated: isNew }],
  diff,
  predict(now, { name }, pending) {
    let group = now;
    for (const { state } of pendingStates(pending, 'group', name))
      group = state.exists === false ? {} : { ...group, gid: state.gid ?? group.gid };
    return group;
  },
  apply,
  expects:
    ({ state, gid }) =>
    () =>
      state === 'absent' ? sh`absent` : sh`*:*:${gid ?? sh`[0-9]*`}:*`,
};

/**
 * Creates or removes a group.
 * @example
 * group({ name: 'app', system: true })
 */
export const group = defineTask(groupType);

function absenceProbe(name: string): Script {
  return sh`if g=$(getent group ${name}); then
  printf '%s\n' "$g"
  g=\${g%:*}
  while IFS=: read -r user _ _ gid _; do
    if [ "$gid" = "\${g##*:}" ]; then printf '%s\n' "$user"; fi
  done </etc/passwd
else echo absent; fi`;
}

function parse({ stdout }: Reply, name: string, isRemoval: boolean): GroupState {
  if (stdout === 'absent') return {};
  const [, gid, members] = /^[^:]+:[^:]*:(\d+):(.*)/.exec(stdout) ?? [];
  if (gid === undefined) throw new Error(`unexpected output for group ${name}: '${stdout}'`);
  return { gid: Number(gid), users: stdout.split('\n').slice(1), ...(isRemoval && members && { members }) };
}

function diff(
  { gid, users = [] }: GroupState,
  want: GroupWant,
  pending: readonly Pending[],
): readonly Change[] {
  const exists = willHaveAccount(pending, 'group', want.name) ?? gid !== undefined;
  if (want.state === 'absent') {
    if (!exists) return [];
    const [user] = primaryUsers(pending, want.name, users);
    if (user === undefined) return [{ what: 'group', from: 'present', to: 'absent' }];
    throw new Error(
      `${want.name} is the primary group of ${user}: remove the user or change its group first`,
    );
  }
  if (!exists) return [{ what: 'group', from: 'absent', to: 'present' }];
  if (want.gid === undefined || want.gid === gid) return [];
  if (gid === undefined) throw new Error(`the gid of group ${want.name} is known only after it is created`);
  return [{ what: 'gid', from: String(gid), to: String(want.gid) }];
}

function apply(
  { name, gid, system, state }: GroupWant,
  _changes: readonly Change[],
  now: GroupState,
): Script {
  if (state === 'absent') return sh`groupdel ${name}`;
  const number = gid === undefined ? [] : ['-g', gid];
  if (now.gid !== undefined) return sh`groupmod ${number} ${name}`;
  const add = sh`groupadd ${[...(system ? ['-r'] : []), ...number, name]}`;
  return gid !== undefined ? add : sh`${withReservedIds('groupadd', name, system)}${add}`;
}
