// Where messages go that RabbitMQ would drop: those over their delivery limit, and dead letters that match no binding.

import { combined } from '../entities/combined.ts';
import type { Entity } from '../entities/entity.ts';
import { definedPolicy, parameter } from '../entities/parameter.ts';
import { binding, exchange, queue } from '../entities/topology.ts';
import { UNREACHABLE_LIMIT } from '../policies/delivery-limit.ts';
import { can, takesKey } from '../versions/capabilities.ts';
import { DEAD_LETTERS, DISCARDED, PARKED, PARKING_POLICY, UNROUTABLE, UNROUTABLE_POLICY } from './names.ts';

/** A full queue rejects dead letters, which then stay in their quorum queues. */
const MAX_BYTES = 1_000_000_000;

/** No other policy may give the parked messages a TTL or a length limit. */
const HIGHEST = 1_000_000;

/** No policy of an application is replaced. */
const LOWEST = -HIGHEST;

/** The reasons for which an application gives up a message on purpose. */
const INTENDED = ['expired', 'rejected', 'maxlen'];

/** The parking queue of a virtual host, with its policies and the exchanges that lead to it. */
export function parking(vhost: string, version: string, members: number): Entity {
  const limit = { 'max-length-bytes': MAX_BYTES };
  const own = { pattern: '^ts-play\\.(parked|discarded)$', 'apply-to': 'queues', priority: HIGHEST };
  const hasLimits = can(version, 'noDeliveryLimit');
  const definition = {
    ...limit,
    'queue-leader-locator': 'balanced',
    ...(takesKey(version, 'target-group-size') && { 'target-group-size': members }),
    ...(hasLimits && { 'delivery-limit': UNREACHABLE_LIMIT }),
  };
  const route = (source: string, destination: string, header: string, reasons: readonly string[]) =>
    reasons.map((reason) =>
      binding({
        vhost,
        source,
        destination,
        destination_type: 'queue',
        routing_key: reason,
        arguments: { 'x-match': 'all-with-x', [header]: reason },
      }),
    );
  const lasting = { vhost, durable: true, auto_delete: false };
  const headers = { ...lasting, type: 'headers', internal: true };
  return combined(`parking queue on ${vhost}`, [
    definedPolicy({ vhost, name: PARKING_POLICY, ...own, definition }),
    parameter({
      vhost,
      component: 'operator_policy',
      name: PARKING_POLICY,
      value: { ...own, definition: limit },
    }),
    queue({ ...lasting, name: PARKED, type: 'quorum', arguments: { 'x-overflow': 'reject-publish' } }),
    // Other unroutable messages match no binding here either, so a mandatory one still returns to its publisher.
    exchange({ ...headers, name: UNROUTABLE, arguments: {} }),
    ...route(UNROUTABLE, PARKED, 'x-first-death-reason', [...INTENDED, 'delivery_limit']),
    definedPolicy({
      vhost,
      name: UNROUTABLE_POLICY,
      pattern: '^(?!ts-play\\.|amq\\.rabbitmq\\.).',
      'apply-to': 'exchanges',
      priority: LOWEST,
      definition: { 'alternate-exchange': UNROUTABLE },
    }),
    ...(hasLimits
      ? [
          exchange({ ...headers, name: DEAD_LETTERS, arguments: { 'alternate-exchange': UNROUTABLE } }),
          // A quorum queue keeps a dead letter until some queue confirms it.
          queue({ ...lasting, name: DISCARDED, type: 'quorum', arguments: { 'x-max-length': 0 } }),
          ...route(DEAD_LETTERS, DISCARDED, 'x-last-death-reason', INTENDED),
        ]
      : []),
  ]);
}
