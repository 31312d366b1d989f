import type { Named } from '../entities/entities.ts';
import { brokerReader } from '../erlang/reader.ts';

/** A durable queue that dead-letters at most once: it forgets a message without waiting for the queue that gets it. */
export interface Source extends Named {
  readonly exchange: string;
  /** Null if dead letters keep their own routing keys. */
  readonly key: string | null;
  /** Only for the default exchange: the keys of the queue's bindings, with which messages arrive. */
  readonly boundKeys?: readonly string[];
  /** Whether the queue has a message TTL. */
  readonly hasTtl: boolean;
}

/** An exchange that dead letters can reach. */
export interface Exchange extends Named {
  readonly type: string;
  readonly alternate: string | null;
  readonly bindings: readonly { readonly kind: string; readonly to: string; readonly key: string }[];
}

/** Where unconfirmed dead letters come from, and where they can go. */
export interface DeadLetters {
  readonly sources: readonly Source[];
  readonly exchanges: readonly Exchange[];
  /** The quorum queues that this node leads and that can elect another leader without it. Empty without sources. */
  readonly led: readonly Named[];
}

export const readDeadLetters = brokerReader<[], DeadLetters>('dead_letter_routes:read', {
  name: 'routes of dead letters',
  fresh: true,
});

/** Undefined if the broker does not run or answer. */
export const askDeadLetters = readDeadLetters();

/** The sources that this broker leads and that have messages. Undefined if the broker does not answer. */
export const askFilledSources = brokerReader<[], readonly Named[]>('dead_letter_routes:filled', {
  name: 'messages in retry queues',
  fresh: true,
})();
