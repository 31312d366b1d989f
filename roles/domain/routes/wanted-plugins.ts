import type { HostView, StepContext } from '../../../lib/index.ts';
import { servicePlugins } from '../haproxy/services.ts';
import { entitiesSettings } from '../settings/rabbitmq/entities.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';

/** The plugins that any variable wants on a broker. */
export function pluginsFor(broker: HostView, groups: Pick<StepContext<unknown>, 'group'>): readonly string[] {
  return [
    ...broker.setting(joinSettings, 'rabbit_plugins'),
    ...broker.setting(entitiesSettings, 'rabbit_entities_plugins'),
    ...servicePlugins(broker, groups),
  ];
}
