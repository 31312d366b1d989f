import type { Options } from 'amqplib';

export type Table = Record<string, unknown>;

export interface Exchange {
  readonly name: string;
  readonly type: string;
  readonly arguments: Table;
}

export interface Queue {
  readonly name: string;
  /** `timed` ones have a short TTL and no reader; `fixed` ones are the same in each estate. */
  readonly family: 'work' | 'timed' | 'stream' | 'fixed';
  readonly options: Options.AssertQueue & { readonly arguments: Table };
  /** The arguments of its consumer. Without them it is read with basic.get. */
  readonly consumer?: Table | undefined;
}

export interface Binding {
  readonly source: string;
  readonly kind: 'queue' | 'exchange';
  readonly destination: string;
  readonly key: string;
  readonly arguments: Table;
}

export interface Policy {
  readonly name: string;
  readonly isOperator: boolean;
  readonly pattern: string;
  readonly applyTo: string;
  readonly priority: number;
  readonly definition: Table;
}

export interface Message {
  /** Its body. */
  readonly id: string;
  readonly exchange: string;
  readonly key: string;
  readonly options: Options.Publish;
  /** What a reader does with it. */
  readonly fate: 'ack' | 'reject' | 'requeue' | 'reply';
}

/** The definitions and messages of one virtual host. */
export interface Estate {
  readonly exchanges: readonly Exchange[];
  readonly queues: readonly Queue[];
  readonly bindings: readonly Binding[];
  readonly policies: readonly Policy[];
  /** Published before the migration. */
  readonly backlog: readonly Message[];
  /** Published after it. */
  readonly later: readonly Message[];
}

/** The kinds of things that clients see. */
export type Aspect =
  | 'declaration'
  | 'unroutable'
  | 'refused'
  | 'get'
  | 'taken'
  | 'dead'
  | 'exchange'
  | 'properties'
  | 'death'
  | 'deaths'
  | 'reply'
  | 'returns';

/** What clients saw of a queue, or of an exchange (`exchange:NAME`). */
export interface Observation {
  readonly subject: string;
  readonly aspect: Aspect;
  /** For what is compared only if both copies have delivered this message. */
  readonly message?: string | undefined;
  readonly values: readonly string[];
}

/** What the process of the clients reads from stdin. It prints the observations of each virtual host. */
export interface Job {
  readonly hostname: string;
  readonly port: number;
  readonly username: string;
  readonly password: string;
  /** Of the broker on which the estates are built. */
  readonly version: string;
  readonly vhosts: readonly {
    readonly name: string;
    readonly seed: number;
    readonly steps: readonly ('build' | 'play')[];
  }[];
}
