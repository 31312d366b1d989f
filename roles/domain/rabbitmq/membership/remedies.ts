import type { Cluster } from './clusters.ts';

/** A host and a description of its broker's data. */
export interface Holder {
  readonly host: string;
  readonly what: string;
}

/** The error for several brokers that have data and so can't be joined. */
export function conflictOf(holders: readonly Holder[]): string {
  const each = holders.map(({ host, what }) => `${host} (${what})`);
  return `${each.join(' and ')} are separate clusters, and joining one to the other destroys its data`;
}

/**
 * What to do about brokers with data, one sentence each. The option that loses data comes last.
 * @param founders hosts that could found the cluster; empty if the founding node is already decided
 * @param losers hosts whose data a join would destroy
 */
export function remediesFor(founders: readonly string[], losers: readonly string[]): readonly string[] {
  const others = losers.length > 1 ? 'the other host' : losers.join(', ');
  const keep = founders.map((host) => `rabbit_seed: ${host}`).join(' or ');
  return [
    ...(founders.length > 0 ? [`to choose the seed node: ${keep}`] : []),
    `to keep the data of ${others}: remove that host from the group; or move the data first (messages with a shovel, the rest with rabbitmqctl export_definitions), then run there: rabbitmqctl stop_app && rabbitmqctl reset && rabbitmqctl start_app`,
    `only if that data may be lost: ${losers.map(allow).join(' or ')}`,
  ];
}

/**
 * The error for a node that the cluster has forgotten and that still has queues on its disk, and what to do about it. Such
 * a node can't start, so its data can't be moved with RabbitMQ's tools.
 * @param stored number of queues and replicas of queues on its disk
 */
export function forgottenWithQueues(host: string, stored: number): readonly string[] {
  return [
    `the cluster has forgotten the node of ${host}, which still has ${stored === 1 ? 'a queue or replica' : `${stored} queues or replicas`} on its disk and has to join again without ${stored === 1 ? 'it' : 'them'}: messages that no other node has would be missing`,
    `to join it again: ${allow(host)}; its data directory is moved aside, not deleted`,
    `to leave it out of the cluster: remove ${host} from the group`,
  ];
}

/** The error for several clusters with data when none is chosen as the founding one, and what to do about it. */
export function describeConflict(conflicting: readonly Cluster[]): {
  readonly what: string;
  readonly next: readonly string[];
} {
  const holders = conflicting.map(({ hosts, what }) => ({ host: hosts[0], what }));
  const names = holders.map(({ host }) => host);
  return { what: conflictOf(holders), next: remediesFor(names, names) };
}

function allow(host: string): string {
  return `-e '{"rabbit_allow_data_loss": ["${host}"]}'`;
}
