import type { Layout, StepContext } from '../../lib/index.ts';
import { brokersOf } from '../domain/rabbitmq/brokers.ts';
import { askReplicated, type Health } from '../domain/rabbitmq/facts/health.ts';
import { knownMembers, type Snapshot } from '../domain/rabbitmq/facts/snapshot.ts';
import { actingHost } from '../domain/rabbitmq/rules/founding-node.ts';
import { afterJoining } from '../domain/rabbitmq/rules/queue-members.ts';
import type { Vars } from '../domain/rabbitmq/settings/policy.ts';
import { membersComplete, membersReady, newMembers } from '../domain/rabbitmq/tasks/members-complete.ts';
import { asMigrated, type Compiled, compile } from './definition.ts';
import { keepsAll } from './intent.ts';

/**
 * Gives quorum queues and streams of all virtual hosts the members that they are missing. A node that lost its disk has
 * none when it joins again, because the cluster had to forget it first.
 */
export async function completeMembers(context: StepContext<Vars>): Promise<Layout<Vars>> {
  const { hosts, playHosts, query, check } = context;
  if (hosts.some(({ vars }) => vars.ha_policy_members === 'keep')) return () => [];
  const nodes = await brokersOf(context);
  const names = hosts.map(({ name }) => name);
  const host = hosts.find(({ name }) => name === actingHost(nodes, names));
  const version = host && nodes.get(host.name)?.live?.version;
  if (!host || !version) return () => [];
  const health = (await query([host], askReplicated)).get(host.name);
  if (!health?.running || health.queues === null) return () => [];
  const wanted = keepsAll(hosts)
    ? undefined
    : compile(asMigrated(host.vars, nodes.get(host.name)?.live), playHosts.length, version);
  const predicted = check
    ? (now: Health) => {
        const joined = afterJoining(now, blankNodes([...nodes.values()], now));
        return wanted === undefined ? joined : afterPolicy(joined, wanted);
      }
    : undefined;
  const onNodes = new Set(newMembers(health, { predicted }).map(({ node }) => node));
  if (onNodes.size === 0) return () => [];
  const tasks = [
    membersComplete({ predicted }, { timeLimit: 1800 }),
    ...(check ? [] : [...onNodes].map(membersReady)),
  ];
  return ({ name }) => (name === host.name ? tasks : []);
}

/** Nodes without data of a cluster that don't run in this one. They join before this role. */
function blankNodes(nodes: readonly Snapshot[], { up }: Health): readonly string[] {
  return nodes
    .filter((node) => !up.includes(node.node) && knownMembers(node).every((name) => name === node.node))
    .map(({ node }) => node);
}

/** Predicts the target size of the queues to which the policy applies already. */
function afterPolicy(health: Health, { policy }: Compiled): Health {
  const target = policy.definition['target-group-size'];
  if (typeof target !== 'number') return health;
  return {
    ...health,
    queues:
      health.queues?.map((queue) =>
        queue.type === 'quorum' && queue.vhost === policy.vhost && queue.policy === policy.name
          ? { ...queue, target }
          : queue,
      ) ?? null,
  };
}
