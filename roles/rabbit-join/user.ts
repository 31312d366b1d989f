import {
  type Change,
  defineTask,
  lines,
  type Script,
  type Secret,
  sh,
  type TaskType,
} from '../../lib/index.ts';
import { editMetadata, type MetadataEdit } from '../domain/rabbitmq/erlang/metadata-edits.ts';
import { askBroker, type BrokerUser, type Snapshot } from '../domain/rabbitmq/facts/snapshot.ts';
import { hasPassword } from '../domain/rabbitmq/rules/password.ts';
import { vhostsWithoutAll } from '../domain/rabbitmq/rules/permissions.ts';
import { tool } from '../domain/rabbitmq/scripts/commands.ts';
import { recordPassword } from '../domain/rabbitmq/scripts/password-record.ts';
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
export const brokerUserType: TaskType<BrokerUserWant, Snapshot> = {
  name: 'rabbit-user',
  title: ({ name, state = 'present' }) => `broker user ${name} ${state}`,
  claims: ({ name, state = 'present' }) => ({ [`rabbitmq user ${name}`]: state }),
  fact: () => askBroker,
  diff,
  apply,
};

export const brokerUser = defineTask(brokerUserType);

/** The tags that a user has, and `administrator`. */
function tagsOf(user: BrokerUser | undefined): readonly string[] {
  return [...new Set([...(user?.tags ?? []), 'administrator'])];
}

function diff({ live }: Snapshot, want: BrokerUserWant): readonly Change[] {
  if (live?.running !== true || live.users === null) throw new Error('the broker is not running');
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
    changes.push({ what: `permissions on ${vhost}`, to: '.* .* .*' });
  }
  return changes;
}

function apply(want: BrokerUserWant, changes: readonly Change[], { live }: Snapshot): Script {
  if (want.state === 'absent') return editMetadata([{ do: 'remove', what: 'user', name: want.name }]);
  const has = (what: string) => changes.some((change) => change.what === what);
  const { name: user } = want;
  const edits: MetadataEdit[] = [];
  if (has('tags'))
    edits.push({ do: 'tags', user, tags: tagsOf(live?.users?.find(({ name }) => name === user)) });
  const permissions = (live ? withoutPermission(live, want) : []).map((vhost) => ({
    user,
    vhost,
    configure: '.*',
    write: '.*',
    read: '.*',
  }));
  if (permissions.length > 0) edits.push({ do: 'import', definitions: { permissions } });
  return lines(
    // The password goes to stdin, so that process lists don't show it. With any further argument, even -q, newer tools
    // don't read it.
    has('user') && sh`printf '%s\n' ${want.password} | ${tool('rabbitmqctl', 'add_user', want.name)}`,
    has('password') &&
      sh`printf '%s\n' ${want.password} | ${tool('rabbitmqctl', 'change_password', want.name)}`,
    (has('user') || has('password')) && recordPassword(want.name),
    edits.length > 0 && editMetadata(edits),
  );
}

/** The virtual hosts on which the user gets permissions. */
function withoutPermission(
  live: NonNullable<Snapshot['live']>,
  { name: user, permissions }: Exclude<BrokerUserWant, { readonly state: 'absent' }>,
): readonly string[] {
  if (permissions === 'keep' && live.users?.some(({ name }) => name === user)) return [];
  return vhostsWithoutAll(live, user);
}
