import type { Binding, Exchange } from '../../rabbitmq/entities/entities.ts';
import { brokerReader } from '../../rabbitmq/erlang/reader.ts';
import type { Policy } from '../../rabbitmq/node/snapshot.ts';

/** Arguments, or the definition of a policy. Only for the report: JSON does not keep the types of AMQP. */
export type Table = Readonly<Record<string, unknown>>;

export interface ObservedQueue {
  readonly vhost: string;
  readonly name: string;
  /** `classic`, `quorum`, `stream`, or the type of a plugin. */
  readonly type: string;
  readonly durable: boolean;
  readonly autoDelete: boolean;
  readonly exclusive: boolean;
  readonly arguments: Table;
  /** What its policy and its operator policy set. */
  readonly effective: Table;
  /** The patterns of its virtual host's policies that match its name. */
  readonly matches: readonly string[];
  /** False if it is down or does not answer. Its counts are 0 then. */
  readonly running: boolean;
  readonly consumers?: number;
  /** If it has messages: the users who read it and publish, but may not publish to the exchange of its moved messages. */
  readonly barredReaders?: readonly string[];
  /** Ready and unacknowledged. */
  readonly messages: number;
  readonly bytes: number;
  readonly persistentMessages: number;
  readonly persistentBytes: number;
}

export interface ObservedConsumer {
  readonly queue: string;
  readonly exclusive: boolean;
  /** Its channel has one prefetch count for all consumers. */
  readonly globalQos: boolean;
  readonly arguments?: Table;
}

/** A connection of any protocol. */
export interface ObservedClient {
  readonly vhost: string;
  readonly user: string;
  /** As in `STOMP`; `Direct` for a plugin inside the broker. Default: `AMQP 0-9-1`. */
  readonly protocol?: string;
  /** The name that the client gave its connection. */
  readonly label: string | null;
  /** Its library with the version. */
  readonly product: string | null;
  /** The address that it comes from. */
  readonly peer: string;
  /** 0 means no limit, or another protocol than AMQP 0-9-1. */
  readonly frameMax: number;
  readonly consumers: readonly ObservedConsumer[];
}

/** In bytes. The broker blocks publishers when `free` falls below `limit`. */
export interface Disk {
  readonly node: string;
  readonly free: number;
  readonly limit: number;
}

/** What a cluster holds and who uses it, without secrets and without the helpers of a migration. */
export interface ClusterState {
  readonly version: string;
  /** In bytes. */
  readonly maxMessageSize: number;
  /** The deprecated features that the configuration permits or forbids. */
  readonly permitted: Readonly<Record<string, boolean>>;
  readonly plugins: { readonly enabled: readonly string[]; readonly available: readonly string[] };
  readonly disks: readonly Disk[];
  /** `largest` is the size of the largest message in its message stores, in bytes. */
  readonly vhosts: readonly {
    readonly name: string;
    readonly largest: number;
    readonly defaultType?: string | null;
  }[];
  /** The protocols that its nodes listen for, as in `stomp/ssl`. */
  readonly listeners?: readonly string[];
  readonly queues: readonly ObservedQueue[];
  readonly exchanges: readonly Exchange[];
  /** Not those of the default exchange. */
  readonly bindings: readonly Binding[];
  readonly policies: readonly Policy[];
  readonly operatorPolicies: readonly Policy[];
  /** Dynamic shovels and federation upstreams. */
  readonly links: readonly {
    readonly vhost: string;
    readonly component: string;
    readonly name: string;
    /** It connects with TLS, and leaves peer verification to Erlang's default. */
    readonly isUnverified?: boolean;
  }[];
  readonly clients: readonly ObservedClient[];
}

/** For a question about all queues of a cluster. Tens of thousands of them take minutes on a busy broker. */
export const LONG_QUESTION = { fresh: true, timeLimit: 600 } as const;

/** Surveys the whole cluster through one of its nodes, from RabbitMQ 3.10 on. */
export const askClusterState = brokerReader<[], ClusterState>('survey:full', {
  name: 'the queues and clients of the cluster',
  ...LONG_QUESTION,
});

/** Only its definitions, for when clients wait. It has no counts and no clients, and calls no queue running. */
export const askTopology = brokerReader<[], ClusterState>('survey:topology', {
  name: 'the queues of the cluster',
  ...LONG_QUESTION,
});
