import type { StepContext, Task } from '../../lib/index.ts';
import { hostsWithKeptDisk, withPlannedNames } from '../domain/rabbitmq/location/index.ts';
import { forgotten } from '../domain/rabbitmq/membership/forgotten.ts';
import {
  askBroker,
  hasLostMembership,
  isAlone,
  isRunning,
  type Snapshot,
} from '../domain/rabbitmq/node/snapshot.ts';
import { withoutMembers } from '../domain/rabbitmq/queues/without-members.ts';

/** The tasks of {@link forgetReplaced} by host. A new server with the old data disk stays a member. */
export async function replacementTasks(
  context: Pick<StepContext<unknown>, 'query' | 'hosts' | 'playHosts'>,
): Promise<(host: string) => readonly Task[]> {
  const current = await context.query(context.playHosts, askBroker);
  if (!current.values().some(isAlone)) return () => [];
  const [nodes, kept] = await Promise.all([
    withPlannedNames(context, context.hosts, current),
    hostsWithKeptDisk(context, context.hosts),
  ]);
  return (host) => (kept.includes(host) ? [] : forgetReplaced(host, nodes));
}

/**
 * Makes a cluster on Khepri forget a member whose host has lost its data. This must precede the cookie: Khepri's leader would
 * take the new node for the old member, and append its log to a different one. The node would then keep different metadata, and
 * have no member of the stream coordinator.
 * @param nodes the brokers by host
 */
export function forgetReplaced(host: string, nodes: ReadonlyMap<string, Snapshot>): readonly Task[] {
  const own = nodes.get(host);
  if (own === undefined || !hasLostMembership(own)) return [];
  const { node } = own;
  const [on] = [...nodes].find(([, other]) => canForget(other, node)) ?? [];
  if (on === undefined) return [];
  const options = { on, oneAtATime: 'rabbit-join' };
  return [withoutMembers({ node }, options), forgotten({ node }, options)];
}

function canForget(member: Snapshot, node: string): boolean {
  const [members, up] = [member.live?.members ?? [], member.live?.up ?? []];
  if (!member.disk.khepri || !isRunning(member)) return false;
  return members.includes(node) && !up.includes(node) && up.length > members.length / 2;
}
