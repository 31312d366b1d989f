/** What the clients of a run do. They read it from stdin. */
export interface ClientSpec {
  readonly hostname: string;
  readonly port: number;
  readonly username: string;
  readonly password: string;
  /** In seconds. Default: the broker's proposal. */
  readonly heartbeat?: number;
  /** Part of every message, so that messages of other runs are detected. */
  readonly run: string;
  readonly queues: readonly QueueSpec[];
  /** Publishers per queue, and also consumers. */
  readonly publishers: number;
  /** The number of brokers, each of which gets a client of each kind. Without it, the proxy places the clients. */
  readonly brokers?: number;
  /** Messages per second and publisher. */
  readonly rate: number;
  /** Seconds after which the clients end by themselves. */
  readonly atMost: number;
}

/** A queue that the clients use. */
export interface QueueSpec {
  /** Its name in the ledger, such as `quorum`. */
  readonly kind: string;
  readonly vhost: string;
  readonly name: string;
  readonly type: 'quorum' | 'classic';
  /** Whether its messages are persistent. */
  readonly persistent: boolean;
  /** Expected to fail. It shows that the proof can detect a failure. */
  readonly control: boolean;
  /** Consumed during the whole run, not only at its end. */
  readonly consumed: boolean;
  /**
   * `retry`: consumers reject each message once, and it returns through a queue in which it expires. `fanout`: messages
   * arrive through an exchange, to which subscribers also bind exclusive queues.
   */
  readonly pattern?: 'retry' | 'fanout';
}

/**
 * An event that a client recorded. The second item is the time in milliseconds since the epoch. `confirm` and `sent`
 * have the publisher and the number of its message, `deliver` has the queue's kind and the text of the message.
 */
export type ClientEvent =
  | readonly ['confirm', number, string, number]
  | readonly ['sent', number, string, number]
  | readonly ['deliver', number, string, string]
  | readonly ['returned', number, string, number]
  | readonly ['open' | 'close', number, string, string]
  | readonly ['front', number, boolean];

/**
 * The seconds after which a missing message is lost. RabbitMQ needs three minutes to drop a silent connection, or to
 * resend a dead letter.
 */
export const LOST_AFTER = 200;

/** The milliseconds for which a rejected message waits before it returns. */
export const RETRY_AFTER = 1000;

/** The names of a queue's publishers, such as `quorum/1`. */
export function publishersOf({ publishers }: Pick<ClientSpec, 'publishers'>, { kind }: QueueSpec): string[] {
  return Array.from({ length: publishers }, (_, index) => `${kind}/${index + 1}`);
}

/** The text of a message: its run, publisher and number. */
export function messageText(run: string, publisher: string, number: number): string {
  return `${run} ${publisher} ${number}`;
}
