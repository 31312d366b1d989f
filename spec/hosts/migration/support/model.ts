import type { Period } from '../../../../roles/proof/client/figures.ts';

/** The size of a workload, for all virtual hosts together. */
export interface Scale {
  readonly vhosts: readonly string[];
  /** Queues with a backlog. Each virtual host has five more. */
  readonly queues: number;
  readonly backlog: number;
  /** No messages expire: a broker that dies can lose dead letters. */
  readonly withoutTtl?: boolean;
  /** How many milliseconds a missing message may be late. Default: 10 seconds. */
  readonly maxDelay?: number;
}

export const SMALL: Scale = { vhosts: ['/', 'bücher & co'], queues: 6, backlog: 1200 };
export const LARGE: Scale = { vhosts: ['/', 'billing', 'bücher & co'], queues: 200, backlog: 100_000 };

/** What the process of the clients reads from stdin. */
export interface WorkloadSpec extends Scale {
  readonly hostname: string;
  readonly port: number;
  readonly username: string;
  readonly password: string;
  /** The path of the client in Python. */
  readonly pika: string;
}

/** What the publisher of one virtual host has seen. */
export interface Traffic {
  readonly vhost: string;
  /** Its longest time without a confirm. */
  readonly pause: Period;
  /** The times of its confirms. */
  readonly confirms: readonly number[];
  readonly reconnects: number;
}

/** What became of the messages. */
export interface Ledger {
  readonly confirmed: number;
  /** Confirmed, and never delivered from the queue where they belong. */
  readonly lost: number;
  readonly lostExamples: readonly string[];
  readonly duplicates: number;
  /** Queues that delivered their backlog in another order. */
  readonly reordered: readonly string[];
  /** Messages of the backlog with another routing key or other properties. */
  readonly altered: number;
  /** The exchanges that the consumers of the backlog saw. */
  readonly exchanges: readonly string[];
  /** Errors with which a broker closed a channel of pika, such as 406. */
  readonly refusals: readonly string[];
  readonly confirmedToPika: number;
  readonly traffic: readonly Traffic[];
}
