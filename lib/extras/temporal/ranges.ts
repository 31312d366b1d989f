// A compact format for long lists of hosts. The workflow uses it, so this file must not import a module of Node.js.

/** Pairs of a first position and a count. */
export type Ranges = readonly (readonly [start: number, count: number])[];

/** Shorter lists keep their names. */
const MAX_NAMES = 1000;

export function toRanges(positions: Iterable<number>): Ranges {
  const ranges: [number, number][] = [];
  for (const position of positions) {
    const last = ranges.at(-1);
    if (last && last[0] + last[1] === position) last[1] += 1;
    else ranges.push([position, 1]);
  }
  return ranges;
}

export function inRanges<T>(ranges: Ranges, all: readonly T[]): readonly T[] {
  return ranges.flatMap(([start, count]) => all.slice(start, start + count));
}

/** Replaces each long list of host names in a value with positions. Only {@link expandHosts} may read the result. */
export function compactHosts<T>(value: T, hosts: readonly string[]): T {
  let positions: ReadonlyMap<unknown, number> | undefined;
  const compact = (_: string, item: unknown) => {
    if (!Array.isArray(item) || item.length <= MAX_NAMES) return item;
    positions ??= new Map(hosts.map((name, at) => [name, at]));
    const found = item.flatMap((name) => positions?.get(name) ?? []);
    return found.length === item.length ? { hostRanges: toRanges(found) } : item;
  };
  return hosts.length > MAX_NAMES ? JSON.parse(JSON.stringify(value, compact)) : value;
}

export function expandHosts<T>(value: T, hosts: readonly string[]): T {
  const expand = (_: string, item: { readonly hostRanges?: Ranges } | null) =>
    item?.hostRanges ? inRanges(item.hostRanges, hosts) : item;
  return hosts.length > MAX_NAMES ? JSON.parse(JSON.stringify(value), expand) : value;
}
