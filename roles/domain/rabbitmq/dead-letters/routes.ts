import type { DeadLetters, Exchange, Source } from './topology.ts';

/** Queues of one virtual host that dead-letter in the same way, and the names of all queues that may get their dead letters. */
export interface Route {
  readonly vhost: string;
  readonly sources: readonly Source[];
  readonly targets: readonly string[];
}

/** A key for a queue or an exchange. */
export const idOf = (vhost: string, name: string): string => JSON.stringify([vhost, name]);

/** The routes of unconfirmed dead letters. A binding counts unless the routing key is known and can't match it. */
export function routesOf({ sources, exchanges }: DeadLetters): readonly Route[] {
  const known = new Map(exchanges.map((each) => [idOf(each.vhost, each.name), each]));
  const routes = new Map<string, Route & { readonly sources: Source[] }>();
  for (const source of sources) {
    const { vhost, exchange } = source;
    // Through the default exchange, a message goes to the queue that its own key names.
    const keys =
      source.key === null && exchange === ''
        ? [...new Set([source.name, ...(source.boundKeys ?? [])])]
        : [source.key];
    const id = JSON.stringify([vhost, exchange, keys]);
    const route = routes.get(id) ?? {
      vhost,
      sources: [],
      targets: keys.flatMap((key) => targetsOf(known, vhost, exchange, key)),
    };
    route.sources.push(source);
    routes.set(id, route);
  }
  return [...routes.values()];
}

function targetsOf(
  known: ReadonlyMap<string, Exchange>,
  vhost: string,
  first: string,
  key: string | null,
): readonly string[] {
  const [reached, queues] = [new Set([first]), new Set<string>()];
  for (const name of reached) {
    if (name === '' && key !== null) queues.add(key);
    const exchange = known.get(idOf(vhost, name));
    if (exchange === undefined) continue;
    for (const binding of exchange.bindings)
      if (key === null || canMatch(exchange.type, binding.key, key))
        (binding.kind === 'queue' ? queues : reached).add(binding.to);
    if (exchange.alternate !== null) reached.add(exchange.alternate);
  }
  return [...queues];
}

function canMatch(type: string, bound: string, key: string): boolean {
  if (type === 'direct') return bound === key;
  if (type !== 'topic') return true;
  const [pattern, words] = [bound.split('.'), key.split('.')];
  // What follows a `#` is not compared.
  const open = pattern.indexOf('#');
  const fixed = open < 0 ? pattern : pattern.slice(0, open);
  return (
    (open >= 0 || words.length === fixed.length) &&
    fixed.every((word, i) => word === '*' || word === words[i])
  );
}
