import type { Binding, Named, Parameter, TopicPermission } from './entities.ts';

/** One change of a cluster's metadata, as plain data. edits.erl makes it. */
export type MetadataEdit =
  /** A part of a definitions file: the wanted state in the broker's own format. `spread` declares its queues on the brokers in turn. */
  | { readonly do: 'import'; readonly definitions: Definitions; readonly spread?: true }
  | { readonly do: 'tags'; readonly user: string; readonly tags: readonly string[] }
  | { readonly do: 'limits'; readonly user: string; readonly limits: Readonly<Record<string, number>> }
  | { readonly do: 'enable'; readonly flag: string }
  | ({ readonly do: 'remove' } & Removed);

/** An entity, by its kind and what identifies it. */
export type Removed =
  | { readonly what: 'vhost' | 'user' | 'global_parameter'; readonly name: string }
  | ({ readonly what: 'permission' } & Pick<TopicPermission, 'user' | 'vhost'>)
  | ({ readonly what: 'topic_permission' } & Omit<TopicPermission, 'write' | 'read'>)
  | ({ readonly what: 'parameter' } & Omit<Parameter, 'value'>)
  | ({ readonly what: 'queue' | 'exchange' | 'policy' } & Named)
  | { readonly what: 'user_limit'; readonly user: string; readonly name: string }
  | ({ readonly what: 'binding' } & Binding);

/** The keys of a definitions file, each with its wanted entries. A password is a Secret. */
type Definitions = Readonly<Record<string, readonly Readonly<Record<string, unknown>>[]>>;

/** The global parameter with the record of what ts-play made. It belongs to one cluster, and no variable sets it. */
export const MADE_PARAMETER = 'ts-play-made';

/** Whether a global parameter is a part of that record. */
export const isRecordPart = (name: unknown): boolean => String(name).replace(/-\d+$/, '') === MADE_PARAMETER;

/** Something in a cluster that a variable can make: an entity, or a property that an entity need not have. */
export type ManagedItem =
  | Removed
  | { readonly what: 'user_tag'; readonly user: string; readonly name: string }
  | { readonly what: 'vhost_tag' | 'vhost_limit'; readonly vhost: string; readonly name: string }
  | { readonly what: 'vhost_description' | 'default_queue_type'; readonly vhost: string }
  | { readonly what: 'feature_flag'; readonly name: string };
