import { defineTask, lines } from '../../../lib/index.ts';
import { brokerReader } from '../../domain/rabbitmq/erlang/reader.ts';
import { writer } from '../../domain/rabbitmq/erlang/writer.ts';
import { underLock } from '../../domain/rabbitmq/node/commands.ts';
import { resource } from '../../domain/resources.ts';

/** Facts that may prevent an upgrade. */
export interface Flags {
  /** The lists that are empty only because their query failed. */
  readonly unknown?: readonly string[];
  /** Stable feature flags that are not enabled. */
  readonly disabled: readonly string[];
  /** The different versions of the running nodes. */
  readonly versions: readonly string[];
  /** Whether the metadata is in Khepri. */
  readonly khepri: boolean;
  /** Classic queues with mirrors, by name. */
  readonly mirrored: readonly string[];
  /** Policies with `ha-mode`, also those that match no queue. */
  readonly mirroring: readonly {
    readonly kind: 'policy' | 'operator_policy';
    readonly vhost: string;
    readonly name: string;
  }[];
}

export const askFlags = brokerReader<[], Flags>('upgrade:flags', { name: 'feature flags', fresh: true });

/** Enables all stable feature flags once all nodes have the same version. The next upgrade needs them. */
export const featureFlags = defineTask<Record<never, never>, Flags | undefined>({
  name: 'rabbit-feature-flags',
  title: () => 'all stable feature flags enabled',
  resources: () => [resource('rabbitmq feature flags', 'all')],
  fact: () => askFlags(),
  diff(flags) {
    if (flags === undefined) throw new Error('the broker does not answer');
    if (flags.unknown?.includes('disabled')) throw new Error('the broker did not list its feature flags');
    // With mixed versions, the older nodes could not read the data of the newer ones.
    if (flags.versions.length > 1) return [];
    return flags.disabled.map((name) => ({ what: name, from: 'disabled', to: 'enabled' }));
  },
  apply: (_want, changes) =>
    lines(
      underLock,
      writer.awaitQueueVersions(),
      ...changes.map(({ what }) => writer.enableFeatureFlag(what)),
    ),
});
