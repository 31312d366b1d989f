import { type Change, defineTask, lines, type Script, type Secret, type Task } from '../../lib/index.ts';
import { withClosedConnections } from '../domain/rabbitmq/entities/permission.ts';
import { userEdits } from '../domain/rabbitmq/entities/user.ts';
import { writer } from '../domain/rabbitmq/erlang/writer.ts';
import { liveOf } from '../domain/rabbitmq/node/running.ts';
import { askBroker, type BrokerUser, type Live, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { hasPassword } from '../domain/rabbitmq/users/password.ts';
import { recordPassword } from '../domain/rabbitmq/users/password-record.ts';
import { vhostsWithoutAll } from '../domain/rabbitmq/users/permissions.ts';
import { resource } from '../domain/resources.ts';
import type { Vars } from '../domain/settings/rabbitmq/join.ts';
import { passwordRefusal } from './administrator.ts';

export type BrokerUserWant =
  | {
      readonly name: string;
      readonly password: Secret;
      /** Whether the password of an existing user may be changed. */
      readonly update?: boolean;
      /** `keep`: the permissions of an existing user stay as they are. */
      readonly permissions?: 'all' | 'keep';
      readonly state?: 'present';
    }
  | { readonly name: string; readonly state: 'absent' };

/** An administrator with all permissions on every virtual host, or a user who should not exist. */
export const brokerUser = defineTask<BrokerUserWant, Snapshot>({
  name: 'rabbit-user',
  title: ({ name, state = 'present' }) => `broker user ${name} ${state}`,
  resources: ({ name, state = 'present' }) => [resource(`rabbitmq user ${name}`, state)],
  fact: () => askBroker,
  diff,
  apply,
});

/** The tags that a user has, and `administrator`. */
function tagsOf(user: BrokerUser | undefined): readonly string[] {
  return [...new Set([...(user?.tags ?? []), 'administrator'])];
}

function diff(state: Snapshot, want: BrokerUserWant): readonly Change[] {
  const live = liveOf(state);
  if (live.users === null) throw new Error('the broker did not list its users');
  const user = live.users.find(({ name }) => name === want.name);
  if (want.state === 'absent')
    return user === undefined ? [] : [{ what: 'user', from: 'present', to: 'absent' }];
  const refusal = passwordRefusal(user, want.password, want.update ?? false);
  if (refusal !== undefined) throw new Error(refusal);
  const changes: Change[] = [];
  if (user === undefined) changes.push({ what: 'user', from: 'absent', to: 'present' });
  else if (!hasPassword(user, want.password)) changes.push({ what: 'password' });
  if (!user?.tags.includes('administrator'))
    changes.push({ what: 'tags', from: user?.tags.join(' '), to: tagsOf(user).join(' ') });
  for (const vhost of withoutPermission(live, want)) {
    const granted = [{ what: `permissions on ${vhost}`, to: '.* .* .*' }];
    const hadAny = live.permissions?.some((each) => each.user === want.name && each.vhost === vhost);
    changes.push(...(hadAny ? withClosedConnections(live.version, granted) : granted));
  }
  return changes;
}

function apply(want: BrokerUserWant, changes: readonly Change[], state: Snapshot): Script {
  const { name } = want;
  if (want.state === 'absent') return writer.edit([{ do: 'remove', what: 'user', name }]);
  const live = liveOf(state);
  const now = live.users?.find((each) => each.name === name);
  const edits = [...userEdits(now, { name, password: want.password, tags: tagsOf(now) }, changes)];
  const all = { user: name, configure: '.*', write: '.*', read: '.*' };
  const permissions = withoutPermission(live, want).map((vhost) => ({ ...all, vhost }));
  if (permissions.length > 0) edits.push({ do: 'import', definitions: { permissions } });
  const setsPassword = changes.some(({ what }) => what === 'user' || what === 'password');
  return lines(writer.edit(edits), setsPassword && recordPassword(name));
}

/** The virtual hosts on which the user gets permissions. */
function withoutPermission(
  live: Live,
  { name: user, permissions }: Exclude<BrokerUserWant, { readonly state: 'absent' }>,
): readonly string[] {
  if (permissions === 'keep' && live.users?.some(({ name }) => name === user)) return [];
  return vhostsWithoutAll(live, user);
}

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
