import { isOnHost } from '../node/names.ts';
import { isRunning, knownMembers, type Snapshot } from '../node/snapshot.ts';
import type { Founding } from './founding.ts';
import { evaluateStandalone } from './standalone.ts';

/** At least one host. */
type Hosts = readonly [string, ...string[]];

/** Brokers that belong to the same cluster, as they report it. */
export interface Cluster {
  /** The hosts that answered, the preferred one first. */
  readonly hosts: Hosts;
  /** Node names of all members, including those on hosts that were not queried. */
  readonly members: readonly string[];
  readonly running: boolean;
  /** What could be lost: other members, or the data of a standalone node. `unknown` if its data can't be checked. */
  readonly holds: 'members' | 'data' | 'unknown' | 'nothing';
  /** The same in words. */
  readonly what: string;
}

/**
 * Groups brokers by the clusters that they form.
 * @param nodes the answers by host, the preferred host first
 */
export function clustersOf(nodes: ReadonlyMap<string, Snapshot>, founding: Founding): readonly Cluster[] {
  const groups: [string, ...string[]][] = [];
  const reported = reportedMembers(nodes, founding);
  const lists = (host: string, other: string) => {
    const node = nodes.get(other)?.node;
    return node !== undefined && reported.get(host)?.includes(node) === true;
  };
  for (const host of nodes.keys()) {
    const known = groups.find((hosts) => hosts.some((other) => lists(host, other) && lists(other, host)));
    if (known) known.push(host);
    else groups.push([host]);
  }
  return groups.map((hosts) => describe(hosts, nodes, reported, founding));
}

/**
 * The cluster that the others join: that of the host in `rabbit_seed` if it has members or data; else the largest; else
 * one with data; else one that may have data; else that of the preferred host.
 * @returns undefined when no node answered
 */
export function foundingCluster(clusters: readonly Cluster[], founding: Founding): Cluster | undefined {
  const named = seedCluster(clusters, founding);
  if (named) return named;
  let best: Cluster | undefined;
  for (const each of clusters) if (best === undefined || rank(each) > rank(best)) best = each;
  return best;
}

/** All clusters with members or data, if nothing decides which of them the others join. Empty if something does. */
export function undecided(clusters: readonly Cluster[], founding: Founding): readonly Cluster[] {
  if (seedCluster(clusters, founding)) return [];
  const rivals = clusters.filter(({ holds }) => holds === 'members' || holds === 'data');
  const weight = ({ holds, hosts }: Cluster) => (holds === 'members' ? hosts.length : 0);
  const most = Math.max(...rivals.map(weight));
  return rivals.filter((each) => weight(each) === most).length > 1 ? rivals : [];
}

function seedCluster(clusters: readonly Cluster[], { seed }: Founding): Cluster | undefined {
  return clusters.find(
    ({ hosts, holds }) => holds !== 'nothing' && seed !== undefined && hosts.includes(seed),
  );
}

function rank({ holds, hosts, running }: Cluster): number {
  if (holds === 'members') return (running ? 1000 : 1) * hosts.length;
  if (holds === 'data') return running ? 0.6 : 0.5;
  return holds === 'unknown' ? 0.25 : 0;
}

/**
 * The members that each host's node lists. Those on a stopped node's disk don't count if they run without that node.
 */
function reportedMembers(
  nodes: ReadonlyMap<string, Snapshot>,
  { harmless }: Founding,
): ReadonlyMap<string, readonly string[]> {
  const runsWithout = (name: string, node: Snapshot) =>
    [...nodes].some(
      ([host, other]) =>
        other.node === name &&
        isRunning(other) &&
        !knownMembers(other).includes(node.node) &&
        (knownMembers(other).length > 1 || evaluateStandalone(other, harmless(host)).standing === 'data'),
    );
  return new Map(
    [...nodes].map(([host, node]) => {
      const members = knownMembers(node);
      if (isRunning(node)) return [host, members];
      // With Khepri the disk may not list the members. Then the running nodes decide.
      if (members.length === 0 && node.disk.present) return [host, runningWith(node, nodes)];
      return [host, members.filter((name) => !runsWithout(name, node))];
    }),
  );
}

function runningWith({ node }: Snapshot, nodes: ReadonlyMap<string, Snapshot>): readonly string[] {
  const peers = [...nodes.values()].filter((peer) => isRunning(peer) && knownMembers(peer).includes(node));
  return peers.map((peer) => peer.node);
}

function describe(
  hosts: Hosts,
  nodes: ReadonlyMap<string, Snapshot>,
  reported: ReadonlyMap<string, readonly string[]>,
  { givenUp, harmless }: Founding,
): Cluster {
  const runs = (host: string) => nodes.get(host)?.live?.running === true;
  const running = hosts.some(runs);
  // A stopped node's list of members may be outdated.
  const sources = running ? hosts.filter(runs) : hosts;
  const named = sources.flatMap((host) => {
    const node = nodes.get(host);
    return node === undefined ? [] : [node.node, ...(reported.get(host) ?? [])];
  });
  const members = [...new Set(named)];
  const common = { hosts, members, running };
  if (members.length > 1)
    return { ...common, holds: 'members', what: `a cluster of ${members.length} nodes` };
  const [host] = hosts;
  const node = nodes.get(host);
  if (node === undefined) return { ...common, holds: 'nothing', what: 'nothing' };
  const { standing, reason } = evaluateStandalone(node, harmless(host));
  // Data that may be destroyed doesn't count, nor does a node that the others run without.
  const counts = !givenUp.includes(host) && knownMembers(node).length <= 1;
  const holds = counts && (standing === 'data' || standing === 'unknown') ? standing : 'nothing';
  return { ...common, holds, what: reason };
}

/** Hosts that did not answer, matched with cluster members that belong to no answering host. */
interface Unreachable {
  /** Hosts that are or may be members. */
  readonly members: readonly string[];
  /** Members that are not in the inventory. */
  readonly unlisted: readonly string[];
}

/**
 * Matches nodes and hosts by name, because a host that doesn't answer can't report its node's name. If the names don't
 * match, each remaining host may be any of the remaining nodes.
 */
export function matchUnreachable(nodes: readonly string[], hosts: readonly string[]): Unreachable {
  const named = hosts.filter((host) => nodes.some((node) => isOnHost(node, host)));
  const rest = hosts.filter((host) => !named.includes(host));
  const unnamed = nodes.filter((node) => !hosts.some((host) => isOnHost(node, host)));
  return {
    members: unnamed.length > 0 ? hosts : named,
    unlisted: rest.length === 0 ? unnamed : [],
  };
}
