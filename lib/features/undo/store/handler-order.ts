import { mergeOrders } from '../../../model/handler-order.ts';
import type { Script } from '../../../util/sh.ts';
import type { StoredHandler } from './format.ts';

type AnyHandler = Omit<StoredHandler, 'script'> & { readonly script?: Script | string | undefined };

export function handlerId({ name, script }: AnyHandler): string {
  return `${name}\n${typeof script === 'object' ? script.reveal() : script}`;
}

/** The handlers and repeated tasks of these entries, each once, in the order in which the run last ran them. */
export function inRunOrder<T extends AnyHandler>(
  entries: readonly {
    readonly phase: string;
    readonly handlers: readonly T[];
    readonly repeats: readonly T[];
  }[],
): readonly T[] {
  const phases = [...Map.groupBy(entries, ({ phase }) => phase).values()].map((some) => [
    ...some.flatMap(({ repeats }) => repeats),
    ...some.flatMap(({ handlers }) => handlers).sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0)),
  ]);
  const byId = Map.groupBy(phases.flat(), handlerId);
  const lastMentions = (list: readonly T[]) => [...new Set(list.map(handlerId).reverse())].reverse();
  const { names } = mergeOrders([
    ...lastMentions(phases.flat()).map((id) => [id]),
    ...phases.map(lastMentions),
  ]);
  return names.flatMap((id) => byId.get(id)?.findLast(({ marker }) => marker) ?? byId.get(id)?.[0] ?? []);
}
