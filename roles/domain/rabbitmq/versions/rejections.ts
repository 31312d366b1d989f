// What each series of RabbitMQ and Erlang rejects. Upgrades, migrations and restores all use this table.
import { compareVersions } from '../../versions.ts';
import { oldestErlang } from './erlang-versions.ts';

interface Rejection {
  /** The first series that rejects the feature. */
  readonly since: string;
  /** Whether `since` is a series of Erlang, not of RabbitMQ. */
  readonly isErlang?: true;
  /** RabbitMQ's deprecation phase, if the key names a deprecated feature. The configuration can permit a denied feature. */
  readonly phase?: 'denied_by_default' | 'removed';
  /** Whether a broker fails to boot while the cluster uses the feature. */
  readonly preventsBoot?: true;
  readonly what: string;
  readonly remedy: string;
  /** The policy keys that use the feature. */
  readonly policyKeys?: RegExp;
  /** The queue argument that uses the feature; without `value`, with any value. */
  readonly argument?: { readonly name: string; readonly value?: number };
}

const TABLE = {
  unverified_tls: {
    since: '26',
    isErlang: true,
    what: 'outgoing TLS connections without a verify option, unless it can verify the server',
    remedy: 'add verify=verify_peer and cacertfile, or verify=verify_none, to the URI or the TLS options',
  },
  classic_queue_mirroring: {
    since: '4.0',
    phase: 'removed',
    what: 'mirrored queues',
    remedy: 'classic queues have only one copy until you convert them with migrate-queues.ts',
    policyKeys: /^ha-/,
  },
  frame_max: {
    since: '4.1',
    what: 'clients with a frame_max below 8192',
    remedy: 'raise it in the client (amqplib: update to 0.10.7)',
  },
  amqp_address_v1: {
    since: '4.3',
    phase: 'denied_by_default',
    what: 'AMQP 1.0 clients that use v1 addresses, such as a plain queue name',
    remedy: 'make sure that these clients use addresses such as /queues/NAME',
  },
  amqp_filter_set_bug: {
    since: '4.3',
    phase: 'denied_by_default',
    what: 'AMQP 1.0 stream consumers whose filters have no descriptor',
    remedy: 'make sure that these clients send described filter values',
  },
  global_qos: {
    since: '4.3',
    phase: 'denied_by_default',
    what: 'global QoS, and applies the limit to each consumer instead',
    remedy: 'set the prefetch count for each consumer (global=false)',
  },
  queue_master_locator: {
    since: '4.3',
    phase: 'denied_by_default',
    what: 'x-queue-master-locator and the policy key queue-master-locator',
    remedy: 'use x-queue-leader-locator or queue-leader-locator',
    policyKeys: /^queue-master-locator$/,
    argument: { name: 'x-queue-master-locator' },
  },
  queue_version: {
    since: '4.3',
    what: 'queues with x-queue-version 1',
    remedy: 'declare them without that argument',
    argument: { name: 'x-queue-version', value: 1 },
  },
  ram_node_type: {
    since: '4.3',
    phase: 'removed',
    what: 'ram nodes',
    remedy: 'set rabbit_node_type: disc and run site.ts',
  },
  transient_nonexcl_queues: {
    since: '4.3',
    phase: 'denied_by_default',
    preventsBoot: true,
    what: 'queues that are neither durable nor exclusive',
    remedy: 'declare them as durable or exclusive',
  },
} as const satisfies Readonly<Record<string, Rejection>>;

export type Feature = keyof typeof TABLE;

export const REJECTIONS: Readonly<Record<Feature, Rejection>> = TABLE;

export const FEATURES = Object.keys(TABLE) as readonly Feature[];

/** The versions and configuration that decide what a broker rejects. */
export interface Runtime {
  readonly version: string;
  /** Default: the oldest Erlang that this version of RabbitMQ supports. */
  readonly erlang?: string | undefined;
  /** Deprecated features that are permitted or denied, whatever the default of the series is. */
  readonly permitted?: Readonly<Record<string, boolean>> | undefined;
}

/** Whether a broker rejects a feature. */
export function isRejected(feature: Feature, { version, erlang, permitted }: Runtime): boolean {
  const { since, isErlang, phase } = REJECTIONS[feature];
  if (isErlang) return compareVersions(erlang ?? oldestErlang(version), since) >= 0;
  const isPermitted = phase === 'denied_by_default' ? permitted?.[feature] : undefined;
  return isPermitted === undefined ? compareVersions(version, since) >= 0 : !isPermitted;
}

/** The feature for which a broker rejects a queue argument; undefined if it accepts the argument. */
export function rejectedArgument(name: string, value: unknown, runtime: Runtime): Feature | undefined {
  return FEATURES.find((feature) => {
    const { argument } = REJECTIONS[feature];
    return argument?.name === name && (argument.value ?? value) === value && isRejected(feature, runtime);
  });
}

/** The feature for which a broker rejects a policy key; undefined if it accepts the key. */
export function rejectedPolicyKey(key: string, runtime: Runtime): Feature | undefined {
  return FEATURES.find(
    (feature) => REJECTIONS[feature].policyKeys?.test(key) && isRejected(feature, runtime),
  );
}

/** A clause such as `RabbitMQ 4.3.0 rejects ram nodes`. */
export function rejectionOf(feature: Feature, { version }: Runtime): string {
  const { since, isErlang, what } = REJECTIONS[feature];
  return `${isErlang ? `Erlang ${since} or later` : `RabbitMQ ${version}`} rejects ${what}`;
}

/** What to do about a rejected feature, including the setting that permits it. */
export function remedyOf(feature: Feature): string {
  const { phase, remedy } = REJECTIONS[feature];
  return phase === 'denied_by_default'
    ? `${remedy}, or add deprecated_features.permit.${feature}: "true" to rabbit_config_settings`
    : remedy;
}
