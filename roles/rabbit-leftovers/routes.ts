import type { HostView } from '../../lib/index.ts';
import { claimOf } from '../domain/rabbitmq/entities/claim.ts';
import type { Thing } from '../domain/rabbitmq/entities/thing.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import type { Named } from '../domain/rabbitmq/facts/entities.ts';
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
export async function usedRoutes<T extends { readonly thing: Thing }>(
  context: Context,
  host: HostView,
  going: readonly T[],
  others: readonly T[],
): Promise<readonly T[]> {
  const all = [...going, ...others];
  if (!all.some(({ thing }) => thing.what === 'exchange')) return [];
  const isDeleted = deletedBefore(context, host);
  const feeders = ((await context.query([host], askFeeders.certain())).get(host.name) ?? []).filter(
    (feeder) => !isDeleted(feeder),
  );
  const byId = new Map(all.flatMap((each) => (idOf(each.thing) ? [[idOf(each.thing), each] as const] : [])));
  const leaving = new Set(going.map(({ thing }) => idOf(thing)));
  const used = new Set<T>();
  const keep = (vhost: string, name: string) => {
    const exchange = byId.get(claimOf('exchange', vhost, name));
    if (exchange) used.add(exchange);
  };
  for (const feeder of feeders) if (!leaving.has(idOf(feeder))) keep(feeder.vhost, feeder.to);
  // The loop also visits what it adds.
  for (const { thing } of used) {
    if (thing.what === 'binding' && thing.destination_type === 'exchange')
      keep(thing.vhost, thing.destination);
    if (thing.what !== 'exchange') continue;
    for (const feeder of feeders) if (idOf(feeder) === idOf(thing)) keep(feeder.vhost, feeder.to);
    for (const each of going)
      if (
        each.thing.what === 'binding' &&
        each.thing.vhost === thing.vhost &&
        each.thing.source === thing.name
      )
        used.add(each);
  }
  return going.filter((each) => used.has(each));
}

function idOf(thing: Thing): string | undefined {
  const isNamed = thing.what === 'queue' || thing.what === 'exchange' || thing.what === 'policy';
  return isNamed ? claimOf(thing.what, thing.vhost, thing.name) : undefined;
}
