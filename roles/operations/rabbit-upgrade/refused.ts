import { few } from '../../domain/few.ts';
import { brokerReader } from '../../domain/rabbitmq/erlang/reader.ts';
import { compareVersions } from '../../domain/versions.ts';

/** What a version of RabbitMQ begins to refuse. With `permit`, the key is the name of a deprecated feature. */
const REFUSED = {
  frame_max: {
    since: '4.1',
    what: 'clients with a frame_max below 8192',
    next: 'raise it in the client (amqplib: update to 0.10.7)',
    permit: false,
  },
  transient_nonexcl_queues: {
    since: '4.3',
    what: 'queues that are neither durable nor exclusive',
    next: 'declare them as durable or exclusive',
    permit: true,
  },
  queue_master_locator: {
    since: '4.3',
    what: 'queues with x-queue-master-locator',
    next: 'declare them with x-queue-leader-locator',
    permit: true,
  },
  queue_version: {
    since: '4.3',
    what: 'queues with x-queue-version 1',
    next: 'declare them without that argument',
    permit: false,
  },
} as const;

/** What one node has of it. */
export interface Usage {
  readonly version: string;
  /** Deprecated features that its configuration permits. */
  readonly permitted: readonly string[];
  /** Its own clients, and the queues of the cluster, by the keys of {@link REFUSED}. */
  readonly found: Readonly<Record<string, readonly string[]>>;
}

export const askUsage = brokerReader<[], Usage>('upgrade:usage', {
  name: 'clients and queues that later versions refuse',
  fresh: true,
});

/** The clients and queues that work now, but not with the version `to`: one sentence for each reason. */
export function refusedBy(to: string, nodes: readonly Usage[]): readonly string[] {
  return Object.entries(REFUSED).flatMap(([key, { since, what, next, permit }]) => {
    if (compareVersions(to, since) < 0 || nodes.every(({ permitted }) => permitted.includes(key))) return [];
    const older = nodes.filter(({ version }) => compareVersions(version, since) < 0);
    const names = [...new Set(older.flatMap(({ found }) => found[key] ?? []))].sort();
    if (names.length === 0) return [];
    const setting = permit
      ? `, or add deprecated_features.permit.${key}: "true" to rabbit_config_settings and run site.ts`
      : '';
    return [
      `${to} rejects ${what}: ${few(names)}; ${next}${setting}. To upgrade anyway: -e rabbit_allow_refused_clients=true`,
    ];
  });
}
