import { pendingStates } from '../../model/resources/predicted.ts';
import type { Resource } from '../../model/resources/resource.ts';
import type { Pending } from '../../model/task.ts';
import { fingerprint } from '../support/fingerprint.ts';
import { expiryOf } from './expiry.ts';
import type { Account, UserState, UserWant } from './user-state.ts';

/** The resource of a `user` task. Tasks that only add groups agree. */
export function userResource(want: UserWant): Resource<'user'> {
  const { name: id, uid, group, home, shell, comment } = want;
  if (want.state === 'absent') return { kind: 'user', id, state: { exists: false } };
  const groups = want.groups && [...new Set(want.groups)].sort();
  const onlyGroups = (groups && want.onlyGroups) || undefined;
  const hasHome = want.createHome || undefined;
  const [password, expires] = [passwordOf(want), expiryOf(want)];
  return {
    kind: 'user',
    id,
    state: { exists: true, uid, group, groups, onlyGroups, home, hasHome, shell, comment, password, expires },
    tolerates: (property, { groups: others = [] }) =>
      property === 'groups' && (!onlyGroups || others.every((each) => groups?.includes(each))),
  };
}

/**
 * The state of a user after the earlier tasks that are not applied yet.
 * @throws Error if the task wants something that `useradd` would choose
 */
export function userAfter(now: UserState, want: UserWant, pending: readonly Pending[]): UserState {
  const desiredStates = pendingStates(pending, 'user', want.name);
  if (desiredStates.length === 0) return now;
  let known: { readonly [Key in keyof Account]?: Account[Key] | undefined } | undefined = now.account;
  let { hasOtherPassword = false } = now;
  for (const { state } of desiredStates) {
    if (known === undefined || state.password !== undefined)
      hasOtherPassword = passwordOf(want) !== undefined && state.password !== passwordOf(want);
    const primary: string | undefined = known?.group;
    const kept = state.onlyGroups ? [] : (known?.groups ?? []).filter((each) => each !== primary);
    const groups = [...new Set([...kept, ...(state.groups ?? [])])];
    known = state.exists === false ? undefined : { ...known, ...state, groups };
  }
  if (known === undefined) return { missing: now.missing };
  for (const name of ['uid', 'home', 'shell'] as const)
    if (want[name] !== undefined && known[name] === undefined)
      throw new Error(`the ${name} of user ${want.name} is known only after it is created`);
  const {
    uid = -1,
    comment = '',
    home = '',
    shell = '',
    group = want.name,
    groups = [],
    hasHome = false,
    expires,
  } = known;
  return {
    ...now,
    hasOtherPassword,
    account: { uid, comment, home, shell, group, groups: [group, ...groups], hasHome, expires },
  };
}

function passwordOf({ password, passwordHash = password }: UserWant): string | undefined {
  return passwordHash && fingerprint(passwordHash);
}
