import { few } from '../domain/few.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import type { Named } from '../domain/rabbitmq/facts/entities.ts';
import { queueTitle } from '../domain/rabbitmq/facts/health.ts';
import { expiresWhileInUse, NO_RENEWAL } from '../domain/rabbitmq/rules/expiry.ts';

/** What only the status needs from one running broker. */
export interface Details {
  /** The nodes that went down in maintenance mode. */
  readonly drained: readonly string[];
  /** The quorum queues with an expiry. Their number of consumers is null if their leader is down. */
  readonly expiring: readonly (Named & { readonly consumers: number | null })[];
}

/** Undefined if the broker does not run or answer. */
export const askDetails = brokerReader<[], Details>('status_details:read', {
  name: 'drained nodes and expiring queues',
  fresh: true,
})();

/** Delay queues, and other quorum queues that the broker deletes although publishers use them. */
export function expiryNotes(details: Details | undefined): readonly string[] {
  const names = (details?.expiring ?? [])
    .filter((queue) => queue.consumers !== null && expiresWhileInUse(queue))
    .map(queueTitle);
  if (names.length === 0) return [];
  return [
    `delay queues and other expiring quorum queues without consumers can lose confirmed messages: ${few(names)}; ${NO_RENEWAL}, so the broker deletes the queue with its messages. Declare them with x-queue-type: classic, or use a virtual host with default_queue_type: classic in rabbit_entities_vhosts`,
  ];
}
