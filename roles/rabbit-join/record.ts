import { defineTask, type Step } from '../../lib/index.ts';
import { clusterOf } from '../domain/rabbitmq/membership/cluster-step.ts';
import { askBroker, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { hasPassword, isSetByUs } from '../domain/rabbitmq/users/password.ts';
import { recordPassword } from '../domain/rabbitmq/users/password-record.ts';
import type { Vars } from '../domain/settings/rabbitmq/join.ts';

interface RecordWant {
  readonly name: string;
  /** Check mode: the password is not set yet, so no host has its record. */
  readonly isComing: boolean;
}

const userOf = (node: Snapshot | undefined, name: string) =>
  node?.live?.users?.find((each) => each.name === name);

function hasRecord(node: Snapshot, name: string): boolean {
  const user = userOf(node, name);
  return user !== undefined && isSetByUs(user, [node]);
}

/** The host has the record that ts-play has set the password which its broker has for a user. */
const passwordRecorded = defineTask<RecordWant, Snapshot>({
  name: 'rabbit-password-record',
  title: ({ name }) => `record of the password of ${name}`,
  logStyle: { isAuxiliary: true, isSelfExplanatory: true },
  fact: () => askBroker,
  diff: (node, { name, isComing }) =>
    !isComing && hasRecord(node, name) ? [] : [{ what: 'record', to: 'stored' }],
  apply: ({ name }) => recordPassword(name),
});

/**
 * If ts-play has set the administrator's password, every member gets the record of that, so that it outlasts any host. A password
 * that others have set gets none, also if it is the one in the inventory.
 */
export const spreadRecord: Step<Vars> = async (context) => {
  const cluster = await clusterOf(context, context.hosts);
  if (cluster === undefined) return () => [];
  const { host: acting, nodes } = cluster;
  const { rabbit_admin_user: name, rabbit_admin_password: password } = acting.vars;
  const user = userOf(nodes.get(acting.name), name);
  // The acting host writes its own record when it sets the password.
  if (context.check && (user === undefined || !hasPassword(user, password)))
    return (host) => (host.name === acting.name ? [] : [passwordRecorded({ name, isComing: true })]);
  if (user === undefined || !isSetByUs(user, nodes.values())) return () => [];
  return (host) => {
    const node = nodes.get(host.name);
    if (node === undefined || isSetByUs(user, [node])) return [];
    // A member that is cut off may have another password. In check mode, a new one has not joined yet.
    const isCurrent = userOf(node, name)?.hash === user.hash;
    return isCurrent || context.check ? [passwordRecorded({ name, isComing: !isCurrent })] : [];
  };
};
