import { Secret } from '../../util/secrets/secret.ts';
import { isMap, keysOf, LazyMap, plain, Undefined, valueAt, WholeFloat } from '../values.ts';
import { isEqual, isNumeric } from './compare.ts';

/** A set with Python's `==`, which also takes lists and maps. */
export class ValueSet {
  readonly #byKey = new Map<string, unknown>();
  readonly #withoutKey: unknown[] = [];

  constructor(items: readonly unknown[] = []) {
    for (const item of items) this.add(item);
  }

  has(item: unknown): boolean {
    return this.#has(item, keyOf(plain(item)));
  }

  /** @returns whether the item is new */
  add(item: unknown): boolean {
    const key = keyOf(plain(item));
    if (this.#has(item, key)) return false;
    if (key === undefined) this.#withoutKey.push(item);
    else this.#byKey.set(key, item);
    return true;
  }

  #has(item: unknown, key: string | undefined): boolean {
    const isSame = (other: unknown) => isEqual(other, item);
    if (key === undefined) return this.#withoutKey.some(isSame) || this.#byKey.values().some(isSame);
    return (this.#byKey.has(key) && isSame(this.#byKey.get(key))) || this.#withoutKey.some(isSame);
  }
}

/** The same text for equal values. Undefined if reading a part could fail or use a secret: only a comparison may do that. */
function keyOf(value: unknown): string | undefined {
  if (value instanceof Secret || value instanceof Undefined || value instanceof LazyMap) return undefined;
  if (value instanceof WholeFloat) return String(value.value);
  if (isNumeric(value)) return String(Number(value));
  if (typeof value === 'string') return JSON.stringify(value);
  if (!Array.isArray(value) && !isMap(value)) return String(value);
  const parts = isMap(value)
    ? keysOf(value)
        .toSorted()
        .flatMap((name) => [keyOf(name), keyOf(valueAt(value, name))])
    : value.map(keyOf);
  return parts.includes(undefined) ? undefined : `${isMap(value) ? '{' : '['}${parts})`;
}
