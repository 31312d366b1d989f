import type { HostView } from '../../lib/index.ts';
import type { ManagedItem } from '../domain/rabbitmq/entities/edits.ts';
import { entityName, type Named } from '../domain/rabbitmq/entities/entities.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import { deletedBefore } from './deleted.ts';
import type { Context } from './scope.ts';

/** What names an exchange as its dead-letter or alternate exchange. No binding shows that. */
interface Feeder extends Named {
  readonly what: 'queue' | 'exchange' | 'policy';
  readonly to: string;
}

const askFeeders = brokerReader<[], readonly Feeder[]>('made:feeders', { name: 'feeders of exchanges' });

/**
 * The exchanges that get the dead letters or unroutable messages of something that stays, and the bindings and exchanges behind
 * them. Without these, the broker would drop such messages.
 * @param going what would be removed otherwise
 */
export async function usedRoutes<T extends { readonly item: ManagedItem }>(
  context: Context,
  host: HostView,
  going: readonly T[],
  others: readonly T[],
): Promise<readonly T[]> {
  const all = [...going, ...others];
  if (!all.some(({ item }) => item.what === 'exchange')) return [];
  const isDeleted = deletedBefore(context, host);
  const feeders = ((await context.query([host], askFeeders.certain())).get(host.name) ?? []).filter(
    (feeder) => !isDeleted(feeder),
  );
  const byId = new Map(all.flatMap((each) => (idOf(each.item) ? [[idOf(each.item), each] as const] : [])));
  const leaving = new Set(going.map(({ item }) => idOf(item)));
  const used = new Set<T>();
  const keep = (vhost: string, name: string) => {
    const exchange = byId.get(entityName('exchange', vhost, name));
    if (exchange) used.add(exchange);
  };
  for (const feeder of feeders) if (!leaving.has(idOf(feeder))) keep(feeder.vhost, feeder.to);
  // The loop also visits what it adds.
  for (const { item } of used) {
    if (item.what === 'binding' && item.destination_type === 'exchange') keep(item.vhost, item.destination);
    if (item.what !== 'exchange') continue;
    for (const feeder of feeders) if (idOf(feeder) === idOf(item)) keep(feeder.vhost, feeder.to);
    for (const each of going)
      if (each.item.what === 'binding' && each.item.vhost === item.vhost && each.item.source === item.name)
        used.add(each);
  }
  return going.filter((each) => used.has(each));
}

function idOf(item: ManagedItem): string | undefined {
  const isNamed = item.what === 'queue' || item.what === 'exchange' || item.what === 'policy';
  return isNamed ? entityName(item.what, item.vhost, item.name) : undefined;
}
