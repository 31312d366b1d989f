import type { Pending } from '../../lib/index.ts';
import type { Entities, FeatureFlag } from '../domain/rabbitmq/entities/entities.ts';
import type { Entity } from '../domain/rabbitmq/entities/entity.ts';
import { resource, resourceNames } from '../domain/resources.ts';

const WITHOUT_FLAGS = ['rabbitmq_shovel', 'rabbitmq_federation', 'rabbitmq_auth_mechanism_ssl'];

/** Enabled feature flags: the named ones, and with `all` every stable one. A flag can't be disabled again. */
export function featureFlags(names: readonly string[]): Entity {
  return {
    title: `feature flags ${names.join(', ')}`,
    resources: [resource('rabbitmq feature flags', names.join())],
    things: () => names.flatMap((name) => (name === 'all' ? [] : [{ what: 'feature_flag', name } as const])),
    refusal: (state) => refusal(state, names),
    differences(state, pending = []) {
      const coming = names.includes('all') ? pendingPlugins(pending) : [];
      if (coming.length > 0)
        throw new Error(`${coming.join(', ')} may add feature flags that are not known yet`);
      return wanted(state, names)
        .filter(({ enabled }) => !enabled)
        .map(({ name }) => ({ what: name, from: 'disabled', to: 'enabled' }));
    },
    edits: (_state, changes) => changes.map(({ what }) => ({ do: 'enable', flag: what })),
  };
}

/** In check mode: plugins that would be enabled and may add feature flags. */
function pendingPlugins(pending: readonly Pending[]): readonly string[] {
  return pending
    .flatMap((each) => resourceNames(each, 'enabled'))
    .flatMap((item) => /^rabbitmq plugin (.*)$/.exec(item)?.[1] ?? [])
    .filter((name) => !WITHOUT_FLAGS.includes(name));
}

/**
 * Experimental flags have to be named, because they can't be disabled again. So does `khepri_db`, which is stable since
 * RabbitMQ 4.2: it moves all metadata to another store.
 */
function wanted({ featureFlags: flags }: Entities, names: readonly string[]): readonly FeatureFlag[] {
  return flags.filter(
    ({ name, stability }) =>
      names.includes(name) || (names.includes('all') && stability !== 'experimental' && name !== 'khepri_db'),
  );
}

function refusal(state: Entities, names: readonly string[]): string | undefined {
  const unknown = names.filter(
    (name) => name !== 'all' && !state.featureFlags.some((flag) => flag.name === name),
  );
  if (unknown.length > 0) return `RabbitMQ ${state.version} has no feature flag ${unknown.join(', ')}`;
  const [unsupported] = wanted(state, names).filter(
    ({ enabled, supported }) => !enabled && supported === false,
  );
  return (
    unsupported && `not every node supports the feature flag ${unsupported.name}: upgrade all nodes first`
  );
}
