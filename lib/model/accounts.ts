import { pendingSummary } from './pending-summary.ts';
import type { Pending } from './task.ts';

const aboutAccounts = pendingSummary<Pending[]>(
  () => [],
  (tasks, task) => {
    if (Object.keys(task.claims).some((claim) => /^(?:user|group) /.test(claim))) tasks.push(task);
  },
);

/**
 * Whether an account will exist after the earlier tasks that are not applied yet; undefined if they don't change that.
 * @param account `user NAME` or `group NAME`
 */
export function willHaveAccount(pending: readonly Pending[], account: string): boolean | undefined {
  for (const { claims } of aboutAccounts(pending).toReversed()) {
    const { [account]: own, [account.replace(/^group /, 'user ')]: user } = claims;
    if (own !== undefined) return !own.startsWith('absent');
    // Without a given group, a user has one of the same name. It is created and removed together with the user.
    if (user !== undefined && primaryGroupIn(user) === undefined) return user !== 'absent';
  }
  return undefined;
}

/**
 * The users that will have this primary group after the earlier tasks that are not applied yet.
 * @param now the users that have it now
 */
export function primaryUsers(
  pending: readonly Pending[],
  group: string,
  now: readonly string[],
): readonly string[] {
  const users = new Set(now);
  for (const [claim, value] of pending.flatMap(({ claims }) => Object.entries(claims))) {
    const user = /^user (.+)$/.exec(claim)?.[1];
    if (user === undefined) continue;
    const wanted = primaryGroupIn(value);
    if (wanted === group) users.add(user);
    else if (wanted !== undefined || value === 'absent') users.delete(user);
  }
  return [...users];
}

/** @param claim of a `user` task: `absent`, or its arguments as JSON */
function primaryGroupIn(claim: string): string | undefined {
  return /"group":"([^"]+)"/.exec(claim)?.[1];
}
