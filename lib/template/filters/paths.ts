import { undefinedError } from '../errors.ts';
import { isMap, plain, Undefined, valueAt } from '../values.ts';

const names = new WeakMap<object, readonly unknown[]>();

/** Lets the items of a list also be read by these names. */
export function withNames(items: readonly unknown[], own: readonly string[]): readonly unknown[] {
  names.set(items, own);
  return items;
}

/** `value[key]` or `value.key`. A missing key gives an undefined value; a part of one is the same undefined value. */
export function member(value: unknown, key: unknown, path: string): unknown {
  if (value instanceof Undefined) return value;
  const known = plain(value);
  const named = Array.isArray(known) ? (names.get(known)?.indexOf(key) ?? -1) : -1;
  const index = named < 0 ? plain(key) : named;
  if (isMap(known)) {
    const found = valueAt(known, String(index));
    if (found !== undefined) return found;
  } else if ((Array.isArray(known) || typeof known === 'string') && typeof index === 'number') {
    const found: unknown = known[index < 0 ? known.length + index : index];
    if (found !== undefined) return found;
  }
  return new Undefined(() => undefinedError(`${path} is not defined`));
}

/** The value at `a.b.0`, as in the argument `attribute` of filters. */
export function attribute(value: unknown, path: unknown): unknown {
  const keys = typeof path === 'number' ? [path] : String(plain(path)).split('.');
  return keys.reduce<unknown>(
    (found, key) => member(found, /^\d+$/.test(String(key)) ? Number(key) : key, `the attribute "${path}"`),
    value,
  );
}
