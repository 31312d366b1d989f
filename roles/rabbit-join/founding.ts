import type { HostView } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import { clustersOf, foundingCluster, undecided } from '../domain/rabbitmq/membership/clusters.ts';
import type { Founding } from '../domain/rabbitmq/membership/founding.ts';
import { describeConflict } from '../domain/rabbitmq/membership/remedies.ts';
import { isActive, isRunning, knownMembers, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';

/** Nodes that run, or that this run starts. Only these can be joined. If there are none, all nodes. */
export function candidates(
  nodes: ReadonlyMap<string, Snapshot>,
  hosts: readonly { readonly name: string }[],
): ReadonlyMap<string, Snapshot> {
  const inPlay = new Set(hosts.map(({ name }) => name));
  const available = new Map([...nodes].filter(([name, node]) => isRunning(node) || inPlay.has(name)));
  return available.size > 0 ? available : nodes;
}

/** @throws Error if the cluster to join has members or data, but none of its nodes runs or is started by this run */
export function refuseWithoutFounder(
  answers: ReadonlyMap<string, Snapshot>,
  available: ReadonlyMap<string, Snapshot>,
  founding: Founding,
): void {
  const founders = foundingCluster(clustersOf(answers, founding), founding);
  const holds = founders?.holds === 'members' || founders?.holds === 'data';
  if (!holds || founders.hosts.some((host) => available.has(host))) return;
  throw new Error(
    `seed node ${founders.hosts.join(', ')} (${founders.what}) is stopped and excluded from this run: start it, then run this again`,
  );
}

/**
 * Prevents a second cluster. If the founding node does not answer, it may already be in a cluster with others, so
 * another node may found one only if more than half of all nodes answer. The missing node joins when it is back.
 * @throws Error if too few nodes answer
 */
export function refuseSecondCluster(
  founder: Snapshot,
  answers: ReadonlyMap<string, Snapshot>,
  wanted: readonly HostView[],
  warn: (text: string) => void,
): void {
  const [first] = wanted;
  if (first === undefined || answers.has(first.name) || knownMembers(founder).length > 1) return;
  if (answers.size * 2 <= wanted.length) {
    throw new Error(
      `the seed node ${first.name} does not answer, and only ${answers.size} of ${wanted.length} nodes do, none of them in a cluster: this could create a second cluster; start ${first.name}, or set another rabbit_seed`,
    );
  }
  warn(`${first.name} does not answer: ${founder.node} is the seed node instead`);
}

/** @throws PlayError `failed` if several brokers have data and no variable says which of them the others join */
export function refuseConflict(nodes: ReadonlyMap<string, Snapshot>, founding: Founding): void {
  const conflicting = undecided(clustersOf(nodes, founding), founding);
  if (conflicting.length === 0) return;
  const { what, next } = describeConflict(conflicting);
  throw failedError(what, { next: next.join('\n') });
}

/** @throws Error if two hosts have the same node name, as cloned machines do */
export function refuseDuplicateNames(nodes: ReadonlyMap<string, Snapshot>): void {
  const hosts = new Map<string, string>();
  for (const [host, { node }] of nodes) {
    const other = hosts.get(node);
    if (other !== undefined) {
      throw new Error(`${other} and ${host} are both ${node}: give each host its own host name`);
    }
    hosts.set(node, host);
  }
}

/** Check mode: warns about brokers whose changes can only be predicted from their disk. */
export function warnAboutUnavailable(
  nodes: ReadonlyMap<string, Snapshot>,
  hosts: readonly { readonly name: string }[],
  warn: (text: string) => void,
): void {
  for (const { name } of hosts) {
    const node = nodes.get(name);
    if (node && isActive(node) && !node.live) {
      warn(`the broker of ${name} does not answer: its changes are predicted from its disk`);
    } else if (node && !isRunning(node) && node.disk.present && knownMembers(node).length <= 1) {
      warn(`the broker of ${name} is stopped: only the run itself can see whether it has data`);
    }
  }
}
