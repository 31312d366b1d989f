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
