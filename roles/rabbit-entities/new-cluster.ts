import { action } from '../../lib/index.ts';
import { writer } from '../domain/rabbitmq/erlang/writer.ts';
import { clusterStep } from '../domain/rabbitmq/membership/cluster-step.ts';
import { newCluster } from '../domain/rabbitmq/membership/new-cluster.ts';
import type { Vars } from '../domain/settings/rabbitmq/entities.ts';

/**
 * A flag can't be disabled again, so a cluster in use gets only those that the inventory names. This is an action, because check
 * mode can't know the flags of a broker that is not installed yet.
 */
export const flagsOfNewCluster = clusterStep<Vars>(
  'enable the feature flags of a new cluster',
  () => [action({ title: 'enable all stable feature flags', run: writer.enableStableFlags() })],
  { among: async ({ hosts, received }) => ((await received(newCluster, () => false)) ? hosts : []) },
);
