import type { HostView } from '../../../lib/index.ts';
import { readDefinitions } from '../rabbitmq/entities/definitions.ts';
import { entityName } from '../rabbitmq/entities/entity-name.ts';
import { presentKinds, topicKinds } from '../rabbitmq/entities/kinds.ts';
import type { ManagedItem } from '../rabbitmq/entities/managed-item.ts';
import { entitiesSettings, type Vars } from '../settings/rabbitmq/entities.ts';
import { varsOf } from '../vars-of.ts';

/** Everything that the rabbit_entities variables list. @throws PlayError `input` for a missing file, which must not count as an empty one */
export function entityItems(host: HostView): readonly ManagedItem[] {
  const own = varsOf<Vars>(host, entitiesSettings);
  return [
    ...[
      ...Object.values({ ...presentKinds(own), ...topicKinds(own) }).flat(),
      ...own.rabbit_entities_definitions.flatMap(readDefinitions),
    ].flatMap(({ things: items }) => items?.() ?? []),
    ...own.rabbit_entities_feature_flags.map((name) => ({ what: 'feature_flag', name }) as const),
  ];
}

/** The queues in the inventory that are the destination of a binding among these items. */
export function listedDestinations(host: HostView, items: readonly ManagedItem[]): readonly ManagedItem[] {
  const destinations = new Set(
    items.flatMap((item) =>
      item.what === 'binding' ? entityName(item.destination_type, item.vhost, item.destination) : [],
    ),
  );
  if (destinations.size === 0) return [];
  return entityItems(host).filter(
    (item) => item.what === 'queue' && destinations.has(entityName('queue', item.vhost, item.name)),
  );
}
