import { brokerReader } from '../erlang/reader.ts';

/** What RabbitMQ's production checklist is about, on one broker. Sizes in bytes; null is unknown. */
export interface Checklist {
  /** Publishers are blocked while less disk space is free. */
  readonly diskLimit: number | null;
  readonly diskFree: number | null;
  /** Publishers are blocked while the broker uses more memory. */
  readonly memoryLimit: number | null;
  readonly memoryUsed?: number | null;
  /** The memory that the broker can use, as it sees it. */
  readonly memory: number | null;
  /** How many files and connections it can open. */
  readonly files: number | null;
  /** How many CPU cores it uses. */
  readonly cores: number | null;
  /** The user of clients that log in without a name from another host; null if they can't. RabbitMQ 4.0 and later. */
  readonly anonymous: string | null;
  /** Insecure versions of TLS that clients can use, as in `tlsv1.1`; null without a listener for TLS. */
  readonly oldTls: readonly string[] | null;
  /** From where clients can log in as guest with the default password; null if they can't. */
  readonly guest: 'local' | 'anywhere' | null;
  /** What it does in a network partition, as in `ignore`; null with Khepri, where the majority continues. */
  readonly partitionHandling: string | null;
  /** Whether the plugin with metrics for Prometheus runs. */
  readonly prometheus: boolean | null;
  /** What should be alike on all members. */
  readonly setup?: {
    /** The plugins in its `enabled_plugins`, without those that they depend on. */
    readonly enabled: readonly string[];
    /** Its running applications. */
    readonly running: readonly string[];
    /** Settings in effect, as Erlang terms. */
    readonly settings: Readonly<Record<string, string>>;
  } | null;
  /** Names of the deprecated features in use, on all nodes. RabbitMQ 3.13 and later. */
  readonly deprecated: readonly string[] | null;
}

/** Undefined when the broker does not answer. */
export const askChecklist = brokerReader<[], Checklist>('checklist:read', {
  name: 'the production checklist',
  fresh: true,
})();
