import type { HostView } from '../../../lib/index.ts';
import { claimOf } from '../rabbitmq/entities/claim.ts';
import { readDefinitions } from '../rabbitmq/entities/definitions.ts';
import { presentKinds, topicKinds } from '../rabbitmq/entities/kinds.ts';
import type { Thing } from '../rabbitmq/entities/thing.ts';
import { entitiesSettings, type Vars } from '../settings/rabbitmq/entities.ts';
import { varsOf } from '../vars-of.ts';

/** Everything that the rabbit_entities variables list. @throws PlayError `input` for a missing file, which must not count as an empty one */
export function entityThings(host: HostView): readonly Thing[] {
  const own = varsOf<Vars>(host, entitiesSettings);
  return [
    ...[
      ...Object.values({ ...presentKinds(own), ...topicKinds(own) }).flat(),
      ...own.rabbit_entities_definitions.flatMap(readDefinitions),
    ].flatMap(({ things }) => things?.() ?? []),
    ...own.rabbit_entities_feature_flags.map((name) => ({ what: 'feature_flag', name }) as const),
  ];
}

/** The queues in the inventory that are the destination of a binding among these things. */
export function listedDestinations(host: HostView, things: readonly Thing[]): readonly Thing[] {
  const destinations = new Set(
    things.flatMap((thing) =>
      thing.what === 'binding' ? claimOf(thing.destination_type, thing.vhost, thing.destination) : [],
    ),
  );
  if (destinations.size === 0) return [];
  return entityThings(host).filter(
    (thing) => thing.what === 'queue' && destinations.has(claimOf('queue', thing.vhost, thing.name)),
  );
}
