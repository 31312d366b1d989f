// What the specs and the process of their AMQP clients send each other.
import type { QueueFigures } from '../../../../roles/proof/client/figures.ts';

/** A `classic` queue is replicated only before RabbitMQ 4, by the policy of site.ts. */
export type QueueType = 'classic' | 'quorum' | 'stream';

export interface ClientSettings {
  /** The clients try these URLs in turn. */
  readonly urls: readonly string[];
  readonly password: string;
  /** The type of the queue that has a consumer. Without it, the broker chooses the type. */
  readonly type?: QueueType | undefined;
  /** The milliseconds between two messages to the queue that has a consumer. */
  readonly pause: number;
  /** The types of the queues whose messages stay in the cluster until the end. By default, all replicated types. */
  readonly parked?: readonly QueueType[] | undefined;
  /** The seconds for which a client retries before its first confirm. It tries each URL at least once. */
  readonly startWithin: number;
  /** The most seconds that any queue may go without a confirm. */
  readonly maxWait: number;
  /** Also runs the application of prove.ts, whose messages may be `maxWait` late. It needs the settings that `init` writes. */
  readonly hasApplication?: boolean;
}

export interface QueueReport {
  readonly queue: string;
  readonly confirmed: number;
  /** The numbers of the messages that were confirmed but never delivered. */
  readonly lost: readonly number[];
  readonly reconnects: number;
  /** The most seconds between two confirms. */
  readonly longestWait: number;
}

export type Request = { readonly start: ClientSettings } | 'confirms' | 'finish' | 'abort';

export interface Results {
  /** The first report is about the queue that has a consumer. */
  readonly reports: readonly QueueReport[];
  readonly application: readonly QueueFigures[];
}

export type Answer = Results | { readonly error: string };
