// Merges the `notify` lists of a step into one order of handlers.

/** A list that wants `first` before `second`, although earlier lists imply the opposite. */
interface Contradiction {
  readonly list: number;
  readonly first: string;
  readonly second: string;
}

interface HandlerOrder {
  readonly names: readonly string[];
  readonly contradictions: readonly Contradiction[];
  /** The lists that move `first` before `second`, although `second` was mentioned earlier. */
  readonly overrides: readonly Contradiction[];
}

/** Names come in the order of their first mention, but each after all that precede it in a list. An earlier list wins. */
export function mergeOrders(lists: readonly (readonly string[])[]): HandlerOrder {
  const predecessors = new Map(lists.flat().map((name) => [name, new Set<string>()]));
  const withPredecessors = (names: Iterable<string>, sorted = new Set<string>()): Set<string> => {
    for (const name of names)
      if (!sorted.has(name)) withPredecessors(predecessors.get(name) ?? [], sorted).add(name);
    return sorted;
  };
  const contradictions: Contradiction[] = [];
  const overrides: Contradiction[] = [];
  const mentioned = [...predecessors.keys()];
  for (const [list, given] of lists.entries()) {
    if (given.length < 2) continue;
    const names = [...new Set(given)];
    for (const [at, second] of names.entries())
      for (const first of names.slice(0, at)) {
        if (withPredecessors([first]).has(second)) contradictions.push({ list, first, second });
        else {
          if (mentioned.indexOf(first) > mentioned.indexOf(second)) overrides.push({ list, first, second });
          predecessors.get(second)?.add(first);
        }
      }
  }
  return { names: [...withPredecessors(mentioned)], contradictions, overrides };
}
