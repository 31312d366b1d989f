import { few } from '../domain/few.ts';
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
  const items = [...bindings].map(({ thing: { what: _, ...binding } }) => JSON.stringify(binding));
  return `ts-play created bindings that the inventory no longer lists, and they stay because their queues stay: ${few(items)}. To delete them, add them to rabbit_entities_bindings_absent; to keep them, to rabbit_entities_bindings`;
}
