import type { Task } from '../../lib/index.ts';
import type { Vars } from '../domain/settings/rabbitmq/join.ts';
import { brokerUser } from './user.ts';

/** The maximum number of connections in the warning. */
const MAX_LISTED = 5;

/**
 * Removes the user guest, unless clients are connected as guest: the broker closes all connections of a user that is
 * deleted.
 * @param connections null if they are unknown
 */
export function guestTasks(
  own: Vars,
  connections: readonly string[] | null,
  warn: (text: string) => void,
): readonly Task[] {
  if (own.rabbit_guest !== 'remove' || own.rabbit_admin_user === 'guest') return [];
  if (connections === null) {
    warn(
      'the user guest was not removed, because a member did not report its connections: run this again when all members answer',
    );
    return [];
  }
  if (connections.length === 0) return [brokerUser({ name: 'guest', state: 'absent' })];
  const listed = connections.slice(0, MAX_LISTED).join(', ');
  const rest = connections.length > MAX_LISTED ? ` and ${connections.length - MAX_LISTED} more` : '';
  warn(
    `the user guest was not removed, because that would close its connections: ${listed}${rest}; give these clients another user and run this again, or set rabbit_guest: keep`,
  );
  return [];
}
