import type { Place } from '../../util/errors.ts';

/** For each list and map that was read from YAML: its items or entries, with their places. */
export const placedParts = new WeakMap<object, readonly { readonly key?: string; readonly place: Place }[]>();

/** Where a part of a value is written, or else the nearest part around it. Undefined if that is the value itself. */
export function placeOfPart(value: unknown, [key, ...deeper]: readonly string[]): Place | undefined {
  if (key === undefined || typeof value !== 'object' || value === null) return undefined;
  const own = placedParts.get(value)?.find((part, index) => (part.key ?? String(index)) === key);
  return placeOfPart(Reflect.get(value, key), deeper) ?? own?.place;
}
