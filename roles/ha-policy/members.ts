import { askReplicated, type Health } from '../domain/rabbitmq/health/health.ts';
import type { ClusterBody } from '../domain/rabbitmq/membership/cluster-step.ts';
import { knownMembers, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { keepsAll } from '../domain/rabbitmq/policies/intent.ts';
import { afterJoining, missingMembers } from '../domain/rabbitmq/queues/placement.ts';
import { memberFaults } from '../domain/rabbitmq/queues/raft.ts';
import type { Vars } from '../domain/settings/rabbitmq/policy.ts';
import { asMigrated, type Compiled, compile } from './definition.ts';
import { inheritedSizes } from './inheriting.ts';

/**
 * Gives Raft groups and streams of all virtual hosts the members that they are missing. A node that lost its disk has
 * none when it joins again, because the cluster had to forget it first.
 */
export const completeMembers: ClusterBody<Vars> = async ({ host, live, nodes }, context) => {
  const { hosts, playHosts, query, check } = context;
  if (!live?.version) return;
  const health = (await query([host], askReplicated)).get(host.name);
  if (!health?.running || health.queues === null) return;
  const wanted = keepsAll(hosts)
    ? undefined
    : compile(asMigrated(host.vars, live), playHosts.length, live.version);
  // The role rabbit-entities sets these policies only after this step.
  const inherited = wanted ? inheritedSizes(host, live, playHosts.length) : [];
  const predict = (now: Health) => {
    const sized = afterInheriting(now, inherited);
    if (!check) return sized;
    const joined = afterJoining(sized, blankNodes([...nodes.values()], now));
    return wanted === undefined ? joined : afterPolicy(joined, wanted);
  };
  const predicted = check || inherited.length > 0 ? predict : undefined;
  const missing = missingMembers(predicted?.(health) ?? health);
  const faults = memberFaults(health);
  if (missing.length + faults.length === 0) return;
  const onNodes = new Set([...missing, ...faults].map(({ node }) => node));
  const { membersComplete, membersReady } = await import('../domain/rabbitmq/queues/members-complete.ts');
  const { membersRunning } = await import('../domain/rabbitmq/queues/members-complete.ts');
  return [
    ...(faults.length > 0 ? [membersRunning({}, { timeLimit: 1800 })] : []),
    membersComplete({ predicted }, { timeLimit: 1800 }),
    ...(check ? [] : [...onNodes].map(membersReady)),
  ];
};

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

/** Raises the target size of the queues whose policy inherits one. */
function afterInheriting(health: Health, sizes: ReturnType<typeof inheritedSizes>): Health {
  const queues = health.queues?.map((queue) => {
    const found = sizes.find(({ vhost, name }) => vhost === queue.vhost && name === queue.policy);
    return found && queue.type === 'quorum'
      ? { ...queue, target: Math.max(found.size, queue.target ?? 0) }
      : queue;
  });
  return { ...health, queues: queues ?? null };
}
