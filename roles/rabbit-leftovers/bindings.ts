import type { HostView } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import { entryOf, listedDestinations } from '../domain/ownership/recording.ts';
import type { ManagedItem } from '../domain/rabbitmq/entities/edits.ts';
import { entityName } from '../domain/rabbitmq/entities/entities.ts';

interface HasItem {
  readonly item: ManagedItem;
}

/** The leftover bindings that route messages to a leftover queue, directly or through other exchanges. Such a queue always stays. */
export function bindingsToQueues<T extends HasItem>(leftovers: readonly T[]): ReadonlySet<T> {
  const destinations = new Set<string>();
  const incoming = new Map<string, { readonly binding: T; readonly source: string }[]>();
  for (const each of leftovers) {
    const { item } = each;
    if (item.what === 'queue') destinations.add(entityName('queue', item.vhost, item.name));
    if (item.what !== 'binding') continue;
    const destination = entityName(item.destination_type, item.vhost, item.destination);
    const source = entityName('exchange', item.vhost, item.source);
    incoming.getOrInsert(destination, []).push({ binding: each, source });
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
export function bindingsWarning(bindings: Iterable<HasItem>): string {
  return `ts-play created bindings that the inventory no longer lists, and they stay because their queues stay: ${asItems(bindings)}. To delete them, add them to rabbit_entities_bindings_absent; to keep them, to rabbit_entities_bindings`;
}

/**
 * Names the removed bindings of queues that the inventory does not list. The record does not say whether an application owns such
 * a queue, or the queue has left the inventory together with its binding.
 */
export function unboundQueuesWarning(
  host: HostView,
  removed: readonly HasItem[],
  isDeleted: (item: ManagedItem) => boolean,
): string | undefined {
  const items = removed.map(({ item }) => item);
  const listed = new Set(listedDestinations(host, items).map(entryOf));
  const bindings = removed.filter(({ item }) => {
    if (item.what !== 'binding' || item.destination_type !== 'queue') return false;
    const queue: ManagedItem = { what: 'queue', vhost: item.vhost, name: item.destination };
    return !listed.has(entryOf(queue)) && !isDeleted(queue);
  });
  if (bindings.length === 0) return undefined;
  return `queues that are not in the inventory stop receiving messages through these bindings, which the inventory no longer lists: ${asItems(bindings)}. To keep or restore the bindings, add them to rabbit_entities_bindings`;
}

function asItems(bindings: Iterable<HasItem>): string {
  return few([...bindings].map(({ item: { what: _, ...binding } }) => JSON.stringify(binding)));
}
