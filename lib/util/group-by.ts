/** `Map.groupBy` with a read-only result: the items by their keys, both in their order. */
export const groupBy: <T>(
  items: Iterable<T>,
  keyOf: (item: T) => string,
) => ReadonlyMap<string, readonly T[]> = Map.groupBy;
