import type { Pending } from './pending.ts';
import { pendingStates, predicted } from './predicted.ts';

/** Whether an account will exist after the earlier tasks that are not applied yet; undefined if they don't change that. */
export function willHaveAccount(
  pending: readonly Pending[],
  kind: 'user' | 'group',
  name: string,
): boolean | undefined {
  const own = pendingStates(pending, kind, name).at(-1);
  // Without a given group, a user has one of the same name. It is created and removed together with the user.
  const user = predicted(pending, 'user', name)?.group
    ? undefined
    : pendingStates(pending, 'user', name).at(-1);
  const last = user && user.at > (own?.at ?? -1) ? user : own;
  return last && last.state.exists !== false;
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
  for (const { id, state } of pendingStates(pending, 'user')) {
    if (state.group === group) users.add(id);
    else if (state.group !== undefined || state.exists === false) users.delete(id);
  }
  return [...users];
}
