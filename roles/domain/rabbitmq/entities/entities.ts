import type { Resource } from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import type { Held } from '../erlang/default-queue-type.ts';
import { parseExact } from '../erlang/large-integers.ts';
import { brokerReader } from '../erlang/reader.ts';

/** The name of a queue or an exchange. */
export interface Named {
  readonly vhost: string;
  readonly name: string;
}

/** All bindings between a source and a destination. */
export interface Ends {
  readonly vhost: string;
  readonly source: string;
  readonly destination: string;
  readonly destination_type: 'queue' | 'exchange';
}

/** Entities to look up by name, because there may be very many. */
export interface EntityQuery {
  readonly exchanges: readonly Named[];
  readonly queues: readonly Named[];
  readonly bindings: readonly Ends[];
  /** Wanted default queue types of virtual hosts. */
  readonly defaultTypes: readonly { readonly vhost: string; readonly type: string }[];
}

export interface BrokerUser {
  readonly name: string;
  readonly tags: readonly string[];
  /** Base64 of salt and hash. */
  readonly hash: string;
  /** As in `rabbit_password_hashing_sha256`. */
  readonly algorithm: string;
}

export interface Permission {
  readonly user: string;
  readonly vhost: string;
  readonly configure: string;
  readonly write: string;
  readonly read: string;
}

export interface Policy {
  readonly vhost: string;
  readonly name: string;
  readonly pattern: string;
  readonly applyTo: string;
  readonly priority: number;
  readonly definition: Readonly<Record<string, unknown>>;
}

export interface Vhost {
  readonly name: string;
  readonly description: string;
  readonly tags: readonly string[];
  /** As the broker writes it: `quorum`, `rabbit_quorum_queue`. Null if the broker's default applies. */
  readonly defaultQueueType: string | null;
}

export interface LimitedUser extends BrokerUser {
  readonly limits: Readonly<Record<string, number>>;
}

export interface TopicPermission {
  readonly user: string;
  readonly vhost: string;
  readonly exchange: string;
  readonly write: string;
  readonly read: string;
}

export interface Parameter extends Named {
  readonly component: string;
  readonly value: unknown;
}

export interface GlobalParameter {
  readonly name: string;
  readonly value: unknown;
}

export interface DefinedPolicy extends Named {
  readonly pattern: string;
  readonly 'apply-to': string;
  readonly priority: number;
  readonly definition: unknown;
}

type Table = Readonly<Record<string, unknown>>;

export interface Exchange extends Named {
  readonly type: string;
  readonly durable: boolean;
  readonly auto_delete: boolean;
  readonly internal: boolean;
  readonly arguments: Table;
}

export interface Queue extends Named {
  /** As the broker writes it, such as `rabbit_quorum_queue`. */
  readonly type: string;
  readonly durable: boolean;
  readonly auto_delete: boolean;
  readonly arguments: Table;
}

export interface Binding extends Ends {
  readonly routing_key: string;
  readonly arguments: Table;
}

export interface FeatureFlag {
  readonly name: string;
  /** `required`, `stable` or `experimental`. */
  readonly stability: string | null;
  readonly enabled: boolean;
  /** Whether every node of the cluster supports it. */
  readonly supported: boolean | null;
}

/** What the cluster contains, as one of its members reports it. */
export interface Entities {
  readonly version: string | null;
  readonly running: boolean;
  /** Changes to virtual hosts that this version supports. */
  readonly can: readonly string[];
  readonly vhosts: readonly Vhost[];
  /** The queues that prevent a wanted change of a default queue type. */
  readonly held: readonly Held[];
  readonly users: readonly LimitedUser[];
  readonly permissions: readonly Permission[];
  readonly topicPermissions: readonly TopicPermission[];
  readonly parameters: readonly Parameter[];
  readonly globalParameters: readonly GlobalParameter[];
  readonly policies: readonly DefinedPolicy[];
  readonly exchanges: readonly Exchange[];
  readonly queues: readonly Queue[];
  readonly bindings: readonly Binding[];
  readonly featureFlags: readonly FeatureFlag[];
}

/** The answer of a node whose application may be starting or stopped. Null is a list that the node could not read. */
export type ReportedEntities = Omit<Entities, 'vhosts' | 'users'> & {
  readonly [Key in 'vhosts' | 'users']: Entities[Key] | null;
};

export const readEntities = brokerReader<[EntityQuery], ReportedEntities>(
  'entities:read',
  {
    name: 'entities of the cluster',
  },
  parseEntities,
);

/** The queues as a broker sends them. Each has an index into `kinds`. */
interface QueueColumns {
  readonly kinds: readonly object[];
  readonly indexes: readonly number[];
  readonly vhosts: readonly string[];
  readonly names: readonly string[];
}

function parseEntities(json: string): unknown {
  const state = parseExact(json) as { readonly queues?: QueueColumns | readonly [] } | null;
  if (!state?.queues || !('kinds' in state.queues)) return state;
  const { kinds, indexes, vhosts, names } = state.queues;
  return {
    ...state,
    queues: indexes.map((kind, at) => ({ ...kinds[kind], name: names[at], vhost: vhosts[at] })),
  };
}

/** The resource of a task that sets the default queue type of a virtual host. Two roles have such a task. */
export function defaultTypeResources(vhost: string, type: string): readonly Resource[] {
  return [resource(`rabbitmq default queue type of virtual host ${vhost}`, type)];
}

/** A queue type as clients write it, such as `quorum`, whatever the broker's spelling. */
export function queueType(type: string): string {
  return /^rabbit_(\w+)_queue$/.exec(type)?.[1] ?? type;
}

/** The name of a resource. Names with spaces are quoted, so that the queue `b c` on `a` is not the queue `c` on `a b`. */
export function entityName(kind: string, ...names: readonly string[]): string {
  const words = names.map((name) => (names.length > 1 && /[ "]/.test(name) ? JSON.stringify(name) : name));
  return `rabbitmq ${kind} ${words.join(' ')}`;
}
