import { posix } from 'node:path';
import { defineTask } from '../../model/define-task.ts';
import { willHaveAccount } from '../../model/resources/accounts.ts';
import type { BuiltInType, Change, Pending } from '../../model/task.ts';
import { failedError } from '../../util/errors.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { unmarked } from '../../validation/rules/warning.ts';
import { refuseMounts } from '../files/support/mounts.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { ACCOUNT, validateName } from '../support/names.ts';
import { newPath } from '../support/new-path.ts';
import { hostPath } from '../support/paths.ts';
import { isNew } from '../support/removable.ts';
import { makeHome, passwordProblem, setPassword, userPrograms, validatePasswordHash } from './account.ts';
import { expiryOf, expiryOption } from './expiry.ts';
import { recordNoPassword, withReservedIds } from './former-users.ts';
import { removableMember } from './membership.ts';
import { assumedUser, expectedUser } from './user-expectations.ts';
import { groupsOf, userFact } from './user-fact.ts';
import { removeUser } from './user-removal.ts';
import { userAfter, userResource } from './user-resource.ts';
import type { Account, UserState, UserWant } from './user-state.ts';

export type { UserWant } from './user-state.ts';

export const userType: BuiltInType<UserWant, UserState> = {
  name: 'user',
  argumentShape: SHAPES.UserWant,
  title: ({ name, state }) => `user ${name}${state === 'absent' ? ' absent' : ''}`,
  resources: (want) => [userResource(want)],
  leaves: ({ account }, want) =>
    account && !isHomeChanged(account, want)
      ? []
      : [
          userResource({
            ...want,
            createHome: account ? isHomeWanted(account, want) : (want.createHome ?? !want.system),
          }),
        ],
  predict: userAfter,
  validate,
  programs: userPrograms,
  fact: userFact,
  builtInRemoval: ({ name, force, groups = [] }, id) => [
    ...[...new Set(groups)].map((group) => removableMember(name, group)),
    { type: 'user', names: [id], want: { name, force }, isCreated: isNew },
  ],
  warnings({ isLocked, isFormer }, want, rule = unmarked) {
    const problem = want.state !== 'absent' && passwordProblem(want);
    const unused = problem ? [`the password of user ${want.name} has no effect, because ${problem}`] : [];
    const unlock = `user ${want.name} is locked, and password unlocks it: to keep the lock, write passwordHash: '!' in its place`;
    const unlocked = isLocked && want.state !== 'absent' ? [unlock] : [];
    const returned = `pruned has removed an earlier user ${want.name}. The new user gets its uid and owns its files, including SSH keys and crontab. If this is another person, choose another name`;
    return [...unlocked, ...(isFormer ? [returned] : []), ...rule('unusable-password', unused)];
  },
  diff,
  apply,
  accounts: (want) => groupsOf(want).map((name) => `group ${name}`),
  expects: (want) => (state) => expectedUser(want, state),
  assumes: assumedUser,
};

/**
 * Creates, modifies or removes a user.
 * @example
 * user({ name: 'deploy', groups: ['adm'], shell: '/bin/bash' })
 */
export const user = defineTask(userType);

function validate(want: UserWant): void {
  validateName('user', want.name, ACCOUNT);
  for (const name of groupsOf(want)) if (!/^\d+$/.test(name)) validateName('group', name, ACCOUNT);
  if (want.passwordHash !== undefined) validatePasswordHash(want.name, want.passwordHash);
  if (want.home !== undefined) hostPath(want.home);
  expiryOf(want);
  for (const text of [want.home, want.shell, want.comment]) {
    if (text !== undefined && /[:\n]/.test(text))
      throw new Error(`user ${want.name}: '${text}' contains a colon or a newline`);
  }
}

function diff(
  { account, missing, aliases, mounts, hasForeignHome, hasOtherPassword, hasLostPassword }: UserState,
  want: UserWant,
  pending: readonly Pending[],
): readonly Change[] {
  if (account) refuseMounts(account.home, mounts);
  if (account && hasForeignHome)
    throw new Error(`${account.home} is a link or does not belong to ${want.name}: leave out removeHome`);
  if (want.state === 'absent') return account ? [{ what: 'user', from: 'present', to: 'absent' }] : [];
  const group = groupsOf(want).find(
    (name) => !(willHaveAccount(pending, 'group', name) ?? !missing.includes(name)),
  );
  if (group !== undefined)
    throw new Error(`the host has no group ${group}: add group({ name: '${group}' }) before it`);
  if (hasLostPassword && (want.password ?? want.passwordHash) === undefined)
    throw failedError(`pruned has removed the user ${want.name}, who would return without the old password`, {
      next: "to restore the account, run ts-play undo for the run that removed it; for a new account, give the task a password, or passwordHash: '!' for one run",
    });
  if (!account) return [{ what: 'user', from: 'absent', to: 'present' }];
  const changes: Change[] = [];
  const compare = (what: string, from: string | number, to: string | number | undefined) => {
    if (to !== undefined && to !== from) changes.push({ what, from: String(from), to: String(to) });
  };
  compare('uid', account.uid, want.uid);
  const printed = (name: string) => aliases?.get(name) ?? name;
  const primary = printed(want.group ?? account.group);
  compare('group', account.group, primary);
  if (want.groups) {
    const others = account.groups.filter(
      (name) =>
        name !== primary && name !== account.group && willHaveAccount(pending, 'group', name) !== false,
    );
    const wanted = [...new Set(want.groups.map(printed))].filter((name) => name !== primary);
    const goal = want.onlyGroups ? wanted : [...new Set([...others, ...wanted])];
    compare('groups', others.toSorted().join(','), goal.toSorted().join(','));
  }
  if (isHomeChanged(account, want)) compare('home', account.home, want.home);
  compare('shell', account.shell, want.shell);
  compare('comment', account.comment, want.comment);
  compare('expires', account.expires ?? 'never', expiryOf(want));
  if (hasOtherPassword) changes.push({ what: 'password' });
  if (isHomeWanted(account, want) && !account.hasHome)
    changes.push({ what: 'home directory', from: 'absent', to: 'present' });
  return changes;
}

/** usermod drops a final slash, and useradd keeps it. */
function isHomeChanged(account: Account, { home = account.home }: UserWant): boolean {
  return account.home.replace(/\/+$/, '') !== home.replace(/\/+$/, '');
}

/** Whether a missing home directory of an existing user is created. Some paths conventionally mean that there is none. */
function isHomeWanted(account: Account, want: UserWant): boolean {
  const isPlaceholder = want.home === '/nonexistent' || want.home === '/dev/null';
  return want.createHome ?? (!want.system && !isPlaceholder && isHomeChanged(account, want));
}

function apply(want: UserWant, changes: readonly Change[], { account, hasLostPassword }: UserState): Script {
  const { name } = want;
  // Without a home directory, `userdel -r` removes the user and fails.
  if (want.state === 'absent') return removeUser(want, want.removeHome && account?.hasHome ? ['-r'] : []);
  const password = setPassword(want);
  const reserved = want.uid === undefined ? withReservedIds('useradd', name, want.system) : sh``;
  // useradd ignores the expiry of a system account.
  const expiry = (want.system && expiryOf(want)) || 'never';
  const expire = expiry !== 'never' && sh`usermod ${expiryOption(expiry)} ${name}`;
  if (!account)
    return lines(
      sh`${reserved}${create(want)}`,
      expire,
      password,
      hasLostPassword === true && recordNoPassword(name),
    );
  const flags: Readonly<Record<string, string>> = {
    uid: '-u',
    group: '-g',
    home: '-d',
    shell: '-s',
    comment: '-c',
  };
  const args = changes.flatMap(({ what, to = '' }) =>
    what === 'expires' ? expiryOption(to) : flags[what] ? [flags[what], to] : [],
  );
  // `id` also lists the groups of a directory, and does not say whether the primary group is a supplementary one, too.
  if (want.groups && changes.some(({ what }) => what === 'groups' || what === 'group')) {
    const added = want.groups.filter((each) => each === account.group || !account.groups.includes(each));
    if (want.onlyGroups) args.push('-G', want.groups.join(','));
    else if (added.length > 0) args.push('-a', '-G', added.join(','));
  }
  const missing = changes.some(({ what }) => what === 'home directory');
  return lines(
    args.length > 0 && sh`usermod ${args} ${name}`,
    changes.some(({ what }) => what === 'password') && password,
    missing && makeHome(name, want.home ?? account.home),
  );
}

function create(want: UserWant): Script {
  const { name, uid, group, groups, home, shell, comment, system } = want;
  const makesHome = want.createHome ?? !system;
  const expiry = expiryOf(want);
  const args = [
    system ? ['-r'] : [],
    makesHome ? ['-m'] : ['-M'],
    uid === undefined ? [] : ['-u', uid],
    group === undefined ? [] : ['-g', group],
    groups?.length ? ['-G', groups.join(',')] : [],
    home === undefined ? [] : ['-d', home],
    shell === undefined ? [] : ['-s', shell],
    comment === undefined ? [] : ['-c', comment],
    expiry === undefined ? [] : expiryOption(expiry),
  ].flat();
  // useradd refuses to create the user's own group if a group of that name exists.
  const add =
    group !== undefined
      ? sh`useradd ${args} ${name}`
      : sh`if getent group ${name} >/dev/null; then set -- -g ${name}; else set --; fi
useradd "$@" ${args} ${name}`;
  if (!makesHome || home === undefined) return add;
  // Before shadow 4.7, useradd creates no parents. Later, it gives them the label of the home.
  return newPath(home, sh`(umask 022; mkdir -p -- ${posix.dirname(home)}); ${add}`);
}
