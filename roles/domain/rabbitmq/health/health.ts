import { defineFact } from '../../../../lib/index.ts';
import type { Named } from '../entities/entities.ts';
import { brokerReader } from '../erlang/reader.ts';
import type { Live } from '../node/snapshot.ts';

/** A queue as the cluster's tables describe it. Nodes by name, as in `rabbit@hadoop001`. */
export interface QueueHealth extends Named {
  readonly type: 'classic' | 'quorum' | 'stream';
  /** The node that serves it; null when none does. */
  readonly leader: string | null;
  /** All nodes that should have a replica. */
  readonly members: readonly string[];
  /** Running nodes whose replica is in sync: synchronised mirrors, running replicas, and the leader. */
  readonly online: readonly string[];
  readonly durable: boolean;
  readonly exclusive: boolean;
  readonly policy: string | null;
  /** How many members a quorum queue or stream should have, by policy or argument; null if none of them sets it. */
  readonly target: number | null;
  /** It has a maximum length or size, by policy, operator policy or argument. */
  readonly limited: boolean;
}

/** A Raft group that serves the whole cluster: the metadata store or the stream coordinator. */
export interface RaftGroup extends Pick<QueueHealth, 'members' | 'online'> {
  readonly type: 'khepri' | 'coordinator';
}

/** The health of a cluster, as one of its nodes sees it. */
export interface Health
  extends Pick<Live, 'node' | 'version' | 'running' | 'clusterName' | 'ram' | 'partitions'> {
  /** Release of Erlang/OTP, as in `25`. */
  readonly erlang: string | null;
  readonly members: readonly string[];
  readonly up: readonly string[];
  /** The nodes in `up` that did not answer. A cluster needs up to `net_ticktime` to notice that a node is gone. */
  readonly unresponsive?: readonly string[];
  readonly store: 'mnesia' | 'khepri';
  /** As in `memory` on a node. The node is null for an alarm of the whole cluster. */
  readonly alarms: readonly { readonly what: string; readonly node: string | null }[];
  /** Nodes in maintenance mode. */
  readonly draining: readonly string[];
  readonly flags: readonly { readonly name: string; readonly enabled: boolean }[];
  /** The lists that are empty only because their query failed on a running node, such as `alarms`. */
  readonly unknown?: readonly string[];
  /** Path of the certificate for clients; null without TLS. */
  readonly certificate: string | null;
  readonly groups?: readonly RaftGroup[];
  /** Null when they could not be listed. */
  readonly queues: readonly QueueHealth[] | null;
}

const readHealth = brokerReader<[], Health>('health:all', { name: "the cluster's health", fresh: true });

/** Reads the cluster's health from a node, never from an earlier answer. Undefined when no broker answers. */
export const askHealth = readHealth();

/** The same, with the reason for a missing result. */
export const askHealthAnswer = readHealth.answer();

/** The same with only quorum queues and streams. An answer of the look ahead is good enough. */
export const askReplicated = brokerReader<[], Health>('health:replicated', { name: askHealth.name })();

/** The same, for decisions that depend on the queues: fails when they could not be listed. */
export const askQueues = defineFact<Health>({
  ...askHealth,
  parse(reply) {
    const health = askHealth.parse(reply);
    if (health === undefined || health.queues === null) throw new Error('the queues could not be listed');
    return health;
  },
});

/** A queue's name for messages: with its virtual host unless that is `/`. */
export function queueTitle({ vhost, name }: Named): string {
  return vhost === '/' ? name : `${name} (vhost ${vhost})`;
}
