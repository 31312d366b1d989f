import { isOnHost } from '../node/names.ts';
import { isTooSmall, targetSize } from '../queues/placement.ts';
import { type Group, groupTitle, hasMajority, memberFaults } from '../queues/raft.ts';
import type { Health, QueueHealth } from './health.ts';

/** Reasons why it isn't safe to continue, one sentence each. Empty if it is safe. */
export type Reasons = readonly string[];

/**
 * Network partitions, members that are down, alarms, and health queries that failed.
 * @param without nodes that are leaving or may be down. Their own faults do not count.
 */
export function clusterProblems(all: readonly Health[], without: readonly string[] = []): Reasons {
  const counts = (node: string | null) => node === null || !without.includes(node);
  const views = all.filter(({ node }) => counts(node));
  const partitions = views.flatMap(({ node, partitions: lost }) => {
    const others = lost.filter(counts);
    return others.length > 0 ? [`${node} is cut off from ${others.join(', ')}: a network partition`] : [];
  });
  if (views.length === 0) return ['no broker answers'];
  const listing = views.filter(({ members }) => members.length > 0);
  if (listing.length === 0) return ['the health of the cluster is unknown: no broker lists its members'];
  // A broker that does not run has an outdated list, and one that is cut off or standalone knows too little.
  const running = listing.filter((view) => view.running);
  const seen = (running.length > 0 ? running : listing).flatMap(({ members, up, alarms }) => [
    ...members.filter((node) => !up.includes(node) && counts(node)).map((node) => `${node} is down`),
    ...alarms
      .filter(({ node }) => counts(node))
      .map(({ what, node }) => `${node ?? 'the cluster'} has an alarm: ${what}`),
  ]);
  return [...new Set([...partitions, ...seen, ...unknownHealth(views)])];
}

/** One reason for each node on which a health query failed. */
export function unknownHealth(views: readonly Health[]): Reasons {
  return views.flatMap(({ node, version, unknown = [] }) =>
    unknown.length > 0
      ? `the health of ${node} is unknown: the query for ${unknown.join(', ')} failed; see the broker's log, and check that this ts-play supports RabbitMQ ${version}`
      : [],
  );
}

/** Majorities and mirrors that would be lost while these nodes are down. */
export function lossOf(view: Health, leaving: readonly string[]): Reasons {
  const { members, up, groups = [] } = view;
  const left = up.filter((node) => !leaving.includes(node)).length;
  const lost =
    left <= members.length / 2
      ? [`only ${left} of ${members.length} nodes would be left: no majority`]
      : groups.flatMap((group) => lossOfMajority(group, leaving, view) ?? []);
  return [...lost, ...lossOfQueues(view, leaving)];
}

function lossOfQueues(view: Health, leaving: readonly string[]): Reasons {
  const { queues } = view;
  if (queues === null) return ['the queues could not be listed'];
  return queues.flatMap((queue) => lossOfQueue(queue, leaving, view) ?? []);
}

/**
 * What would be lost while these nodes restart. One of two nodes is never a majority, nor is none of one. So in a cluster of one or
 * two running nodes only mirrors count: what needs a majority pauses during the restart, and loses nothing.
 */
export function lossOfRestart(
  view: Health,
  leaving: readonly string[],
  hosts: readonly string[] = [],
): Reasons {
  const { members, up, queues } = view;
  if (members.length > 2 || up.length < members.length)
    return withDrainedNodes(lossOf(view, leaving), view, leaving, hosts);
  const mirrored = queues?.filter(({ type }) => type === 'classic') ?? null;
  return lossOfQueues({ ...view, queues: mirrored }, leaving);
}

/**
 * Why a node must not be drained. A drained host may be switched off for hours, so all drained nodes count as down.
 * @param view of a broker that remains, if there is one
 */
export function risksOfDrain(view: Health | undefined, node: string, hosts: readonly string[] = []): Reasons {
  if (view === undefined) return ['no broker answers'];
  const { members, up, draining } = view;
  const leaving = [node, ...draining];
  const losses = [
    ...(members.every((member) => leaving.includes(member))
      ? [`${node} is the last broker that accepts clients`]
      : []),
    ...(members.length > 2 ? lossOf(view, leaving) : lossOfQueues(view, leaving)),
  ];
  return [
    ...clusterProblems([view], view.node === node ? [] : [node]),
    // The cluster loses nothing more with a node that is down already.
    ...(up.includes(node) ? withDrainedNodes(losses, view, [node], hosts) : []),
  ];
}

/**
 * Adds the likely cause: maintenance mode stops a node's members of quorum queues.
 * @param hosts the inventory names that the advised command may use
 */
function withDrainedNodes(
  losses: Reasons,
  { draining }: Health,
  leaving: readonly string[],
  hosts: readonly string[],
): Reasons {
  const others = losses.length === 0 ? [] : draining.filter((node) => !leaving.includes(node));
  return [
    ...losses,
    ...others.map((node) => {
      const matching = hosts.filter((host) => isOnHost(node, host));
      const target = matching.length === 1 ? `--node ${matching[0]}` : 'for its host';
      return `${node} is in maintenance mode: run ts-play undrain.ts ${target} first`;
    }),
  ];
}

/** Why the node that sees the cluster like this must not restart now: the conditions of a rolling restart. */
export function risksOfRestart(view: Health | undefined): Reasons {
  if (view === undefined) return ['the broker does not answer'];
  return [...clusterProblems([view]), ...lossOfRestart(view, [view.node])];
}

/** Queues that are unavailable while these nodes are down. They come back with their messages. */
export function pausedBy({ queues }: Health, leaving: readonly string[]): readonly QueueHealth[] {
  return (queues ?? []).filter(
    (queue) =>
      isUnreplicated(queue) &&
      queue.durable &&
      !queue.exclusive &&
      queue.members.some((node) => leaving.includes(node)),
  );
}

/** Whether the queue is on only one node by design. */
export function isUnreplicated({ type, members }: QueueHealth): boolean {
  return type === 'classic' && members.length <= 1;
}

function lossOfQueue(queue: QueueHealth, leaving: readonly string[], view: Health): string | undefined {
  const { type, members, online, exclusive } = queue;
  if (exclusive || isUnreplicated(queue)) return undefined;
  if (type !== 'classic') return lossOfMajority(queue, leaving, view);
  const isLeaving = (node: string) => leaving.includes(node);
  return members.some(isLeaving) && online.every(isLeaving)
    ? `${groupTitle(queue)} would have no synchronised mirror left`
    : undefined;
}

function lossOfMajority(group: Group, leaving: readonly string[], view: Health): string | undefined {
  const { members, online } = group;
  if (!members.some((node) => leaving.includes(node)) || hasMajority(group, leaving)) return undefined;
  const left = online.filter((node) => !leaving.includes(node)).length;
  const reason = `${groupTitle(group)} would have ${left} of ${members.length} members left, and needs ${Math.floor(members.length / 2) + 1}`;
  if (!('name' in group))
    return memberFaults(view, [group]).length > 0
      ? `${reason}; ts-play site.ts --role ha-policy repairs its members`
      : reason;
  const nodes = view.members.length;
  if (!hasMajority(group)) return `${reason}; it is unavailable until the brokers with its other members run`;
  return isTooSmall(group, nodes)
    ? `${reason}; it should have ${targetSize(group, nodes)} members: ts-play site.ts adds them`
    : reason;
}
