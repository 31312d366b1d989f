// Values for each entry of the report's table. The types make a new entry there an error here.
import type { KNOWN } from '../../../../roles/domain/migration/report/known.ts';

export interface Draw {
  readonly values: readonly unknown[];
  /** The types of queues that it is drawn for. Default: classic and quorum. */
  readonly on?: readonly string[];
  /** The only major version that takes it. */
  readonly major?: 3 | 4;
  /** Default: 0.2. */
  readonly share?: number;
}

type Draws<Part extends keyof typeof KNOWN> = Readonly<Record<keyof (typeof KNOWN)[Part], Draw>>;

export const HOUR = 3_600_000;
/** The generator sets it together with what it needs. */
const BY_GENERATOR: Draw = { values: [] };
/** Debian has no package of that plugin. Its exchanges are blockers. */
const NO_PLUGIN: Draw = { values: [] };
const classic = (...values: unknown[]): Draw => ({ values, on: ['classic'], share: 0.15 });
const quorum = (...values: unknown[]): Draw => ({ values, on: ['quorum'] });
const stream = (...values: unknown[]): Draw => ({ values, on: ['stream'], share: 0.5 });
const mirrors = (...values: unknown[]): Draw => ({ values, on: ['classic'], major: 3 });

/** Each body has 4 bytes. */
const SETTINGS = {
  'message-ttl': { values: [HOUR, 2 * HOUR] },
  expires: { values: [HOUR, 3 * HOUR], share: 0.1 },
  'max-length': { values: [3, 5, 8], share: 0.3 },
  'max-length-bytes': { values: [16, 26] },
  overflow: { values: ['drop-head', 'reject-publish', 'reject-publish'], share: 0.3 },
  'dead-letter-exchange': { values: ['dead', 'dead', 'dead', 'missing'], share: 0.6 },
  'dead-letter-routing-key': { values: ['why', 'why.not'] },
  'consumer-timeout': { values: [HOUR], major: 4, share: 0.1 },
} as const satisfies Readonly<Record<string, Draw>>;

export const QUEUE_TYPES: Draws<'queueType'> = {
  classic: BY_GENERATOR,
  quorum: BY_GENERATOR,
  stream: BY_GENERATOR,
};

export const QUEUE_ARGUMENTS: Draws<'queueArgument'> = {
  'x-queue-type': BY_GENERATOR,
  'x-message-ttl': SETTINGS['message-ttl'],
  'x-expires': SETTINGS.expires,
  'x-max-length': SETTINGS['max-length'],
  'x-max-length-bytes': SETTINGS['max-length-bytes'],
  'x-overflow': SETTINGS.overflow,
  'x-dead-letter-exchange': SETTINGS['dead-letter-exchange'],
  'x-dead-letter-routing-key': SETTINGS['dead-letter-routing-key'],
  'x-max-priority': classic(3, 9),
  'x-single-active-consumer': { values: [true, false] },
  'x-consumer-timeout': SETTINGS['consumer-timeout'],
  'x-queue-mode': classic('lazy', 'default'),
  'x-queue-version': classic(2),
  'x-queue-master-locator': classic('client-local', 'min-masters'),
  'x-ha-policy': classic('all'),
  'x-ha-policy-params': classic(['rabbit@a']),
  'x-delivery-limit': quorum(3, 30),
  'x-dead-letter-strategy': quorum('at-most-once'),
  'x-quorum-initial-group-size': quorum(1, 3),
  'x-queue-leader-locator': quorum('balanced'),
  'x-max-in-memory-length': quorum(2),
  'x-max-in-memory-bytes': quorum(8),
  'x-max-age': stream('1D'),
  'x-stream-max-segment-size-bytes': stream(1_000_000),
  'x-initial-cluster-size': stream(1),
};

export const POLICY_KEYS: Draws<'policyKey'> = {
  ...SETTINGS,
  'alternate-exchange': BY_GENERATOR,
  'ha-mode': BY_GENERATOR,
  'ha-params': BY_GENERATOR,
  'ha-sync-mode': mirrors('automatic'),
  'ha-sync-batch-size': mirrors(10),
  'ha-promote-on-shutdown': mirrors('always'),
  'ha-promote-on-failure': mirrors('when-synced'),
  'queue-mode': classic('lazy'),
  'queue-version': classic(2),
  'queue-master-locator': classic('min-masters'),
  'delivery-limit': quorum(3, 30),
  'dead-letter-strategy': quorum('at-most-once'),
  'queue-leader-locator': quorum('client-local'),
  'target-group-size': { ...quorum(1), major: 4 },
  'max-in-memory-length': quorum(2),
  'max-in-memory-bytes': quorum(8),
  'max-age': stream('1D'),
  'stream-max-segment-size-bytes': stream(1_000_000),
  'initial-cluster-size': stream(1),
};

export const CONSUMER_ARGUMENTS: Draws<'consumerArgument'> = {
  'x-priority': { values: [-1, 5], share: 0.5 },
  'x-cancel-on-ha-failover': { ...classic(true), share: 0.5 },
  'x-stream-offset': { ...stream('first'), share: 1 },
};

/** The routing keys of bindings. */
export const EXCHANGE_TYPES: Draws<'exchangeType'> = {
  direct: { values: ['a', 'a.b', 'ü', ''] },
  fanout: { values: ['', 'a'] },
  topic: { values: ['#', 'a.*', '*.b', 'a.#', 'ü', '#.c'] },
  headers: { values: [''] },
  'x-consistent-hash': { values: ['1', '2', '5'] },
  'x-delayed-message': NO_PLUGIN,
};

export const EXCHANGE_ARGUMENTS: Draws<'exchangeArgument'> = {
  'alternate-exchange': { values: ['spare', 'missing'], on: ['direct', 'topic', 'headers'], share: 0.4 },
  'hash-header': { values: ['shard'], on: ['x-consistent-hash'], share: 0.3 },
  'hash-property': { values: ['message_id'], on: ['x-consistent-hash'], share: 0.3 },
  'x-delayed-type': NO_PLUGIN,
};

export const BINDING_ARGUMENTS: Draws<'bindingArgument'> = {
  'x-match': { values: ['all', 'any', 'all-with-x', 'any-with-x'], on: ['headers'], share: 0.8 },
};

/** Values of headers, in pairs that a detour through JSON would confuse. */
export const HEADER_VALUES: Readonly<Record<string, readonly unknown[]>> = {
  big: ['9007199254740993', '9007199254740992'].map((value) => ({ '!': 'long', value })),
  price: [{ '!': 'decimal', value: { places: 1, digits: 15 } }, 1.15],
  bytes: [Buffer.from([255, 254]), 'Not UTF-8, base64 is: //4='],
  present: [null, 'null'],
  'x-own': [true, 'true'],
  nested: [[1, 'ü'], { deep: { '!': 'timestamp', value: 1_700_000_000 } }],
};
