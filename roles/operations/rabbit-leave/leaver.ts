import type { Health } from '../../domain/rabbitmq/health/health.ts';
import { isOnHost } from '../../domain/rabbitmq/node/names.ts';
import { isRunning, knownMembers, type Snapshot } from '../../domain/rabbitmq/node/snapshot.ts';

/** The node that leaves. */
export interface LeavingNode {
  /** Its name in the inventory. */
  readonly host: string;
  /** The node name; undefined if it has left already and does not answer. */
  readonly node: string | undefined;
  /** Whether the other nodes have it as a member. */
  readonly member: boolean;
  /** Whether it runs, according to the other nodes. */
  readonly up: boolean;
  /** The fact from its own host; undefined if that can't be reached. */
  readonly snapshot: Snapshot | undefined;
}

/**
 * Finds the node of the leaving host. If the host can't be reached, its node is the member that belongs to no other host.
 * @param views facts of the remaining nodes, by host; not empty
 * @param staying number of hosts that stay
 * @throws Error if several members are possible
 */
export function findLeavingNode(
  host: string,
  views: ReadonlyMap<string, Health>,
  staying: number,
  snapshot: Snapshot | undefined,
): LeavingNode {
  const [view] = views.values();
  const node = snapshot?.node ?? inferred(host, views, staying);
  return {
    host,
    node,
    member: node !== undefined && (view?.members.includes(node) ?? false),
    up: node !== undefined && (view?.up.includes(node) ?? false),
    snapshot,
  };
}

/** Whether the host's broker has this cluster on its disk, or is half removed by a killed run. Then it may be reset. */
export function isOurs({ member, snapshot }: LeavingNode, cluster: readonly string[]): boolean {
  if (snapshot === undefined) return false;
  const others = knownMembers(snapshot).filter((name) => name !== snapshot.node);
  return (
    member || others.some((name) => cluster.includes(name)) || (others.length === 0 && !isRunning(snapshot))
  );
}

function inferred(host: string, views: ReadonlyMap<string, Health>, staying: number): string | undefined {
  const known = new Set([...views.values()].map(({ node }) => node));
  const [view] = views.values();
  const unknown = (view?.members ?? []).filter((node) => !known.has(node));
  const named = unknown.find((node) => isOnHost(node, host));
  if (named !== undefined || unknown.length === 0) return named;
  if (unknown.length === 1 && views.size === staying) return unknown[0];
  throw new Error(
    `${host} can't be reached, and its node can't be determined: ${unknown.join(', ')} belong to no broker that answers`,
  );
}
