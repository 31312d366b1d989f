/** The value of a key in a `Map` or a `WeakMap`. A missing value is created and stored. */
export function getOrInsert<K, V>(
  map: { get(key: K): V | undefined; set(key: K, value: V): unknown },
  key: K,
  create: () => NoInfer<V>,
): V {
  const value = map.get(key) ?? create();
  map.set(key, value);
  return value;
}
