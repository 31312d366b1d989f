import { blocker, type Remark } from './model.ts';
import * as client from './rules/clients.ts';
import * as exchange from './rules/exchanges.ts';
import * as queue from './rules/queues.ts';

/** Finds what is different for one use of a feature. */
type Rule<Use> = (use: Use) => Remark | undefined;
type Features<Use> = Readonly<Record<string, readonly Rule<Use>[]>>;

/** It behaves as before. */
const SAME = [] as const;
/** It says only where and how a classic queue stores. The migration removes it where a broker would refuse it. */
const STORAGE = [] as const;

/**
 * All that a migration understands, each with the rules that name its differences and blockers. Anything else is a blocker.
 * spec/hosts/migration/estate draws from this table and lets the old cluster evaluate it, so an entry needs a line there.
 */
export const KNOWN = {
  protocol: {
    'AMQP 0-9-1': SAME,
    'AMQP 1.0': [client.untried],
    STOMP: [client.notSwitched, client.reconnects],
    MQTT: [client.notSwitched, client.reconnects],
    'Web STOMP': [client.notSwitched, client.untriedInPlace],
    'Web MQTT': [client.notSwitched, client.untriedInPlace],
    stream: [client.notSwitched, client.untriedInPlace],
    Direct: [client.insideBroker],
  },
  consumerArgument: {
    'x-priority': [client.consumerPriority],
    'x-cancel-on-ha-failover': [client.cancelOnFailover],
    'x-stream-offset': [client.streamOffset],
  },
  exchangeType: {
    direct: SAME,
    fanout: SAME,
    topic: SAME,
    headers: SAME,
    'x-consistent-hash': [exchange.ring],
    'x-delayed-message': [exchange.delayed],
  },
  exchangeArgument: {
    'alternate-exchange': SAME,
    'hash-header': [exchange.hashedHeader],
    'hash-property': SAME,
    'x-delayed-type': SAME,
  },
  /** Besides these, a binding may name any header. */
  bindingArgument: {
    'x-match': SAME,
  },
  queueType: {
    classic: SAME,
    quorum: SAME,
    stream: SAME,
  },
  queueArgument: {
    'x-queue-type': SAME,
    'x-message-ttl': [queue.zero],
    'x-expires': [queue.renewal],
    'x-max-length': [queue.zero, queue.rejection],
    'x-max-length-bytes': [queue.zero, queue.rejection, queue.headerBytes],
    'x-overflow': SAME,
    'x-dead-letter-exchange': SAME,
    'x-dead-letter-routing-key': SAME,
    'x-max-priority': [queue.priorities],
    'x-single-active-consumer': [queue.singleActive],
    'x-consumer-timeout': [queue.consumerTimeout],
    'x-queue-mode': STORAGE,
    'x-queue-version': [queue.firstVersion],
    'x-queue-master-locator': STORAGE,
    'x-ha-policy': STORAGE,
    'x-ha-policy-params': STORAGE,
    // Of queues that are quorum queues or streams already.
    'x-delivery-limit': SAME,
    'x-dead-letter-strategy': SAME,
    'x-quorum-initial-group-size': SAME,
    'x-queue-leader-locator': SAME,
    'x-max-in-memory-length': SAME,
    'x-max-in-memory-bytes': SAME,
    'x-max-age': SAME,
    'x-stream-max-segment-size-bytes': SAME,
    'x-initial-cluster-size': SAME,
  },
  /** Of policies and operator policies. */
  policyKey: {
    'message-ttl': [queue.zero],
    expires: [queue.renewal],
    'max-length': [queue.zero, queue.rejection],
    'max-length-bytes': [queue.zero, queue.rejection, queue.headerBytes],
    overflow: SAME,
    'dead-letter-exchange': SAME,
    'dead-letter-routing-key': SAME,
    'alternate-exchange': SAME,
    'consumer-timeout': [queue.consumerTimeout],
    'ha-mode': STORAGE,
    'ha-params': STORAGE,
    'ha-sync-mode': STORAGE,
    'ha-sync-batch-size': STORAGE,
    'ha-promote-on-shutdown': STORAGE,
    'ha-promote-on-failure': STORAGE,
    'queue-mode': STORAGE,
    'queue-version': STORAGE,
    'queue-master-locator': STORAGE,
    // For quorum queues and streams.
    'delivery-limit': [queue.deliveryLimit],
    'dead-letter-strategy': SAME,
    'queue-leader-locator': SAME,
    'target-group-size': SAME,
    'max-in-memory-length': SAME,
    'max-in-memory-bytes': SAME,
    'max-age': SAME,
    'stream-max-segment-size-bytes': SAME,
    'initial-cluster-size': SAME,
  },
} as const;

/**
 * What the table says about these features.
 * @param noun what they are, as in `the argument`
 */
export function remarksOf<Use>(
  table: Features<Use>,
  noun: string,
  names: readonly string[],
  use: Use,
): readonly Remark[] {
  return [...new Set(names)].flatMap((name) => {
    const rules = Object.hasOwn(table, name) ? table[name] : undefined;
    if (rules !== undefined) return rules.flatMap((rule) => rule(use) ?? []);
    const reason = `it has ${noun} ${name}, and ts-play does not know whether that behaves as before`;
    return blocker('unknown', reason, 'remove it, or try it on a test cluster and accept this');
  });
}
