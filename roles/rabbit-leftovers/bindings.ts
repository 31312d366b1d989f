import type { HostView } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import { listedDestinations } from '../domain/ownership/listed-entities.ts';
import { entryOf } from '../domain/ownership/recording.ts';
import { claimOf } from '../domain/rabbitmq/entities/claim.ts';
import type { Thing } from '../domain/rabbitmq/entities/thing.ts';

interface HasThing {
  readonly thing: Thing;
}

/** The leftover bindings that route messages to a leftover queue, directly or through other exchanges. Such a queue always stays. */
export function bindingsToQueues<T extends HasThing>(leftovers: readonly T[]): ReadonlySet<T> {
  const destinations = new Set<string>();
  const incoming = new Map<string, { readonly binding: T; readonly source: string }[]>();
  for (const each of leftovers) {
    const { thing } = each;
    if (thing.what === 'queue') destinations.add(claimOf('queue', thing.vhost, thing.name));
    if (thing.what !== 'binding') continue;
    const destination = claimOf(thing.destination_type, thing.vhost, thing.destination);
    const source = claimOf('exchange', thing.vhost, thing.source);
    incoming.set(destination, [...(incoming.get(destination) ?? []), { binding: each, source }]);
  }
  const kept = new Set<T>();
  // The loop also visits the exchanges that it adds.
  for (const destination of destinations)
    for (const { binding, source } of incoming.get(destination) ?? []) {
      kept.add(binding);
      destinations.add(source);
    }
  return kept;
}

/** Names these bindings in the form that the inventory takes. */
export function bindingsWarning(bindings: Iterable<HasThing>): string {
  return `ts-play created bindings that the inventory no longer lists, and they stay because their queues stay: ${asItems(bindings)}. To delete them, add them to rabbit_entities_bindings_absent; to keep them, to rabbit_entities_bindings`;
}

/**
 * Names the removed bindings of queues that the inventory does not list. The record does not say whether an application owns such
 * a queue, or the queue has left the inventory together with its binding.
 */
export function unboundQueuesWarning(
  host: HostView,
  removed: readonly HasThing[],
  isDeleted: (thing: Thing) => boolean,
): string | undefined {
  const things = removed.map(({ thing }) => thing);
  const listed = new Set(listedDestinations(host, things).map(entryOf));
  const bindings = removed.filter(({ thing }) => {
    if (thing.what !== 'binding' || thing.destination_type !== 'queue') return false;
    const queue: Thing = { what: 'queue', vhost: thing.vhost, name: thing.destination };
    return !listed.has(entryOf(queue)) && !isDeleted(queue);
  });
  if (bindings.length === 0) return undefined;
  return `queues that are not in the inventory stop receiving messages through these bindings, which the inventory no longer lists: ${asItems(bindings)}. To keep or restore the bindings, add them to rabbit_entities_bindings`;
}

function asItems(bindings: Iterable<HasThing>): string {
  return few([...bindings].map(({ thing: { what: _, ...binding } }) => JSON.stringify(binding)));
}
