import { hasPlainPrototype } from './absent-reads.ts';

/** Ends the comparison of data that contains itself. */
const MAX_DEPTH = 12;

/**
 * Whether two values are certainly equal. Plain objects, arrays, maps and sets are compared by content and order. Other objects
 * must be identical: `isDeepStrictEqual` ignores private fields, so it takes any two secrets or scripts for equal.
 */
export function isSameData(one: unknown, other: unknown, depth = MAX_DEPTH): boolean {
  if (Object.is(one, other)) return true;
  const left = partsOf(one);
  const right = partsOf(other);
  if (depth === 0 || !left || !right || left.length !== right.length) return false;
  if (Object.getPrototypeOf(one) !== Object.getPrototypeOf(other)) return false;
  return left.every((part, at) => isSameData(part, right[at], depth - 1));
}

function partsOf(value: unknown): readonly unknown[] | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (Array.isArray(value)) return value;
  if (value instanceof Map || value instanceof Set) return [...value.keys(), ...value.values()];
  if (!hasPlainPrototype(value)) return undefined;
  // The getters of variables would evaluate their templates.
  const slots = Object.values(Object.getOwnPropertyDescriptors(value));
  return [...Object.keys(value), ...slots.map((slot) => slot.get ?? slot.value)];
}
