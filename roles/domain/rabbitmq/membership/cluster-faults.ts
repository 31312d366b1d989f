import { BROKER_SERVICE } from '../node/commands.ts';
import { isRunning, type Live, type Snapshot } from '../node/snapshot.ts';
import { sentenceOf } from '../states/explain.ts';
import { reactionOf } from '../states/reactions.ts';
import type { Brokers } from '../states/state.ts';
import { type Cluster, matchUnreachable } from './clusters.ts';
import { divergence } from './divergence.ts';
import { describeSplit, splitOf, wayOut } from './partition.ts';

export interface ObservedCluster {
  /** What the hosts answered, by host. */
  readonly nodes: ReadonlyMap<string, Snapshot>;
  /** The one cluster. */
  readonly cluster: Cluster;
  /** Hosts of the play that did not answer. They are reported as unreachable. */
  readonly silent: readonly string[];
  /** Hosts whose stopped or forgotten broker this run will bring back. */
  readonly repaired: readonly string[];
  /** Hosts whose cookie file differs from the cookie of the running members. */
  readonly otherCookie?: readonly string[];
  readonly brokers: Brokers;
}

/**
 * The faults of a cluster, one sentence each, with the node and the command that repairs it: network partitions,
 * members that are stopped or not connected to their peers, and members with different metadata. Members on hosts that
 * did not answer are left out.
 */
export function clusterFaults(observed: ObservedCluster): readonly string[] {
  const { nodes, cluster } = observed;
  const views = viewsOf(cluster.hosts, nodes);
  const hosts = new Map([...nodes].map(([host, { node }]) => [node, host]));
  const unclaimed = cluster.members.filter((node) => !hosts.has(node));
  const { unlisted } = matchUnreachable(unclaimed, observed.silent);
  const split = splitOf(views);
  const members = views.length === 0 ? [] : cluster.members;
  const missing = members.flatMap((node) => {
    const host = hosts.get(node);
    if (host !== undefined && observed.brokers.get(host)?.state === 'serving') return [];
    if (host !== undefined) return memberReason(node, host, observed) ?? [];
    return unlisted.includes(node) && views.some(({ up }) => !up?.includes(node))
      ? [unlistedReason(node)]
      : [];
  });
  const different = [...divergence(views)].map(([node, what]) => {
    const host = hosts.get(node) ?? node;
    const next = metadataRepair(host, nodes.get(host)?.disk.khepri === true);
    return `${node} has different metadata than the other members: ${what}. ${next}`;
  });
  // A node that was cut off is also missing for the others and differs from them: report only the partition.
  return split ? [`${describeSplit(split)}. ${wayOut(split, hosts)}`] : [...missing, ...different];
}

/** What to do about a member with different metadata. A restart on Khepri would only replay the node's own log. */
export function metadataRepair(host: string, isKhepri: boolean): string {
  const next = isKhepri
    ? `If that persists, stop its broker, run ts-play forget-node.ts --node ${host}, and then ts-play site.ts -e '{"rabbit_allow_data_loss": ["${host}"]}'`
    : `Run as root on ${host}: systemctl restart ${BROKER_SERVICE}`;
  return `${next}, so that it copies their metadata`;
}

/** The answers of the running members. */
export function viewsOf(hosts: readonly string[], nodes: ReadonlyMap<string, Snapshot>): readonly Live[] {
  return hosts.flatMap((host) => {
    const node = nodes.get(host);
    return node?.live && isRunning(node) ? [node.live] : [];
  });
}

function memberReason(
  node: string,
  host: string,
  { brokers, repaired, otherCookie }: ObservedCluster,
): string | undefined {
  const broker = brokers.get(host);
  if (broker === undefined) return undefined;
  const { state, snapshot } = broker;
  const isRepaired = repaired.includes(host);
  if ((state === 'standalone' || state === 'unjoined') && !isRepaired)
    return `the cluster lists ${node} as a member, but the node itself does not: ts-play site.ts -i INVENTORY joins it again`;
  if (reactionOf(isRepaired ? 'site' : 'site --role', state) !== 'refuses') return undefined;
  if (otherCookie?.includes(host))
    return `${node} does not answer, because the Erlang cookie on ${host} differs from the other members' cookie: ts-play site.ts -i INVENTORY --role erlang-cookie repairs it`;
  if (snapshot?.silent !== undefined)
    return `${node} runs, but does not answer (${snapshot.silent}): look at the load and the broker's log on ${host}, then run this again`;
  return state === 'stopped'
    ? `${node} is a member but does not run: ts-play start-cluster.ts -i INVENTORY starts it`
    : sentenceOf(host, broker);
}

function unlistedReason(node: string): string {
  return `${node} is a member, but it is down and not in the inventory. If it is permanently lost: ts-play forget-node.ts -i INVENTORY --node ${node}`;
}
