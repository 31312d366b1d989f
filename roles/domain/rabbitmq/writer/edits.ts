/** One change of a cluster's metadata, as plain data. edits.erl makes it. */
export type MetadataEdit =
  /** A part of a definitions file: the wanted state in the broker's own format. */
  | { readonly do: 'import'; readonly definitions: Definitions }
  | { readonly do: 'tags'; readonly user: string; readonly tags: readonly string[] }
  | { readonly do: 'limits'; readonly user: string; readonly limits: Readonly<Record<string, number>> }
  | { readonly do: 'remove'; readonly what: 'vhost' | 'user' | 'global_parameter'; readonly name: string }
  | { readonly do: 'remove'; readonly what: 'permission'; readonly user: string; readonly vhost: string }
  | {
      readonly do: 'remove';
      readonly what: 'topic_permission';
      readonly user: string;
      readonly vhost: string;
      readonly exchange: string;
    }
  | {
      readonly do: 'remove';
      readonly what: 'parameter';
      readonly vhost: string;
      readonly component: string;
      readonly name: string;
    }
  | {
      readonly do: 'remove';
      readonly what: 'queue' | 'exchange';
      readonly vhost: string;
      readonly name: string;
    }
  | {
      readonly do: 'remove';
      readonly what: 'binding';
      readonly vhost: string;
      readonly source: string;
      readonly destination: string;
      readonly destination_type: string;
      readonly routing_key: string;
      readonly arguments: Readonly<Record<string, unknown>>;
    }
  | { readonly do: 'enable'; readonly flag: string };

/** The keys of a definitions file, each with its wanted entries. */
export type Definitions = Readonly<Record<string, readonly Readonly<Record<string, unknown>>[]>>;
