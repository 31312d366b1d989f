import { isOnHost } from '../node/names.ts';

/** Hosts that did not answer, matched with cluster members that belong to no answering host. */
export interface Unreachable {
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
