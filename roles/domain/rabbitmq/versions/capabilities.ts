import { compareVersions, seriesOf } from '../../versions.ts';

/** A range of RabbitMQ versions. Includes `since`, excludes `until`; without one it is open on that side. */
interface Span {
  readonly since?: string;
  readonly until?: string;
}

/** The features that depend on the version. */
const CAPABILITIES = {
  /** Mirrored classic queues. */
  mirrors: { until: '4.0' },
  /** `--apply-to classic_queues`, `quorum_queues`. */
  applyToTypes: { since: '3.12' },
  /** Changing the default queue type of an existing virtual host. */
  defaultQueueType: { since: '3.12' },
  /** A negative `delivery-limit`, which means no limit. */
  noDeliveryLimit: { since: '4.0' },
  /** A quorum queue with a negative `delivery-limit` applies its policy again every 5 s, which also renews its expiry. */
  reappliesNoLimit: { since: '4.0.4', until: '4.1.5' },
  /** A quorum queue without a `delivery-limit` puts a requeued message behind all others. */
  requeuesToEnd: { until: '4.3' },
  /** The MQTT plugin uses the existing queue of a session, whatever its type. */
  mqttQueueType: { since: '3.12' },
  /** The MQTT plugin registers each client ID in a Raft cluster of all brokers. */
  mqttRaftCluster: { until: '3.12' },
  /** `distribution.listener.interface` in rabbitmq.conf. */
  privatePorts: { since: '3.9.10' },
} as const satisfies Readonly<Record<string, Span>>;

export type Capability = keyof typeof CAPABILITIES;

/** Support for a key of a policy. The broker ignores a policy for queues whose type does not support one of its keys. */
interface Key extends Span {
  /** The first version that accepts the key in an operator policy. */
  readonly operator?: string;
  readonly isString?: true;
  readonly classic?: Span | false;
  readonly quorum?: Span | false;
}

const MIRRORS: Key = { until: '4.0', quorum: false };
const DELAYED_RETRY: Key = { since: '4.3', operator: '4.3.1' };
const STREAMS: Key = { since: '3.9', classic: false, quorum: false };

/** The keys of a policy's definition. Other keys may belong to plugins, so only the broker checks them. */
const KEYS: Readonly<Record<string, Key>> = {
  'ha-mode': MIRRORS,
  'ha-params': MIRRORS,
  'ha-sync-mode': MIRRORS,
  'ha-sync-batch-size': MIRRORS,
  'ha-promote-on-shutdown': MIRRORS,
  'ha-promote-on-failure': MIRRORS,
  'queue-master-locator': { quorum: false },
  'queue-mode': { quorum: false },
  'queue-version': { since: '3.10', operator: '3.12.7' },
  overflow: { operator: '3.12.7', isString: true },
  'delayed-retry-type': { ...DELAYED_RETRY, isString: true },
  'delayed-retry-min': DELAYED_RETRY,
  'delayed-retry-max': DELAYED_RETRY,
  // In 3.9 it was only for streams, without `balanced`.
  'queue-leader-locator': { since: '3.9', classic: { since: '4.0' }, quorum: { since: '3.10' } },
  'target-group-size': { since: '3.13', operator: '3.13', classic: false },
  'delivery-limit': { operator: '3.8', classic: false },
  'dead-letter-strategy': { since: '3.10', classic: false },
  'message-ttl': { operator: '3.8', quorum: { since: '3.10' } },
  expires: { operator: '3.8' },
  'max-length': { operator: '3.8' },
  'max-length-bytes': { operator: '3.8' },
  'max-in-memory-length': { operator: '3.8', classic: { until: '3.13' } },
  'max-in-memory-bytes': { operator: '3.8', classic: { until: '3.13' } },
  'consumer-timeout': { since: '3.12' },
  'max-age': STREAMS,
  'initial-cluster-size': STREAMS,
  'stream-max-segment-size-bytes': STREAMS,
};

export type QueueKind = 'classic' | 'quorum';

/** Whether this version has the feature. */
export function can(version: string, capability: Capability): boolean {
  return within(version, CAPABILITIES[capability]);
}

/** Whether this version accepts the key in a policy. True for unknown keys, which may belong to plugins. */
export function takesKey(version: string, key: string): boolean {
  return within(version, KEYS[key] ?? {});
}

/** Whether a policy with this key can apply to queues of this type. */
export function reaches(version: string, key: string, kind: QueueKind): boolean {
  const span = KEYS[key]?.[kind] ?? {};
  return span !== false && within(version, span);
}

/** Whether queues of this type support the key in any version. */
export function everReaches(key: string, kind: QueueKind): boolean {
  return KEYS[key]?.[kind] !== false;
}

/** Whether this version accepts the key in an operator policy. True for unknown keys, which the broker checks. */
export function takesOperatorKey(version: string, key: string): boolean {
  if (!Object.hasOwn(KEYS, key)) return true;
  const since = KEYS[key]?.operator;
  return since !== undefined && within(version, { since });
}

/** The keys that at least one version accepts in an operator policy. */
export const OPERATOR_KEYS: readonly string[] = Object.keys(KEYS).filter((key) => KEYS[key]?.operator);

/** Whether the value of a key of {@link OPERATOR_KEYS} is a whole number. The other keys take a string. */
export function isNumericKey(key: string): boolean {
  return OPERATOR_KEYS.includes(key) && !KEYS[key]?.isString;
}

/** A pre-release is treated as its release. */
function within(version: string, { since, until }: Span): boolean {
  return (
    (since === undefined || compareVersions(version, since) >= 0) &&
    (until === undefined || compareVersions(version, until) < 0)
  );
}

/** Whether a user's connections to a virtual host are closed when the user's permissions there change. */
export function isClosedByPermissions(version: string): boolean {
  return within(version, { since: '4.3.9', until: '4.4' }) || within(version, { since: '4.4.2' });
}

/** The newest RabbitMQ series whose internal functions the `.erl` modules were checked against. */
export const NEWEST_KNOWN = '4.4';
/** The newest series with which the roles have been run. */
export const NEWEST_TESTED = '4.3';

/** A warning for each RabbitMQ series among these versions that is newer than the known ones. */
export function unknownSeriesWarnings(versions: readonly string[]): readonly string[] {
  return [...new Set(versions.map(seriesOf))]
    .filter((series) => compareVersions(series, NEWEST_KNOWN) > 0)
    .map(
      (series) =>
        `RabbitMQ ${series} is newer than ${NEWEST_KNOWN}, the newest series that this ts-play supports, so checks and changes may fail: update ts-play, or set rabbit_source.series or rabbit_version before you build a cluster`,
    );
}
