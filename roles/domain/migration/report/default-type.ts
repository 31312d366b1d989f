import type { HostView } from '../../../../lib/index.ts';
import { entitiesSettings } from '../../settings/rabbitmq/entities.ts';
import { policySettings } from '../../settings/rabbitmq/policy.ts';
import type { ClusterState } from './cluster-state.ts';

/** The virtual hosts whose default queue type the inventory of this broker does not make `quorum`. */
export function keptDefaultTypes(
  host: HostView,
  { vhosts }: Pick<ClusterState, 'vhosts'>,
): readonly string[] {
  if (host.setting(policySettings, 'ha_policy_default_queue_type') === 'keep')
    return vhosts.map(({ name }) => name);
  return host
    .setting(entitiesSettings, 'rabbit_entities_vhosts')
    .flatMap(({ name, default_queue_type: type }) => (type === 'classic' ? name : []));
}
