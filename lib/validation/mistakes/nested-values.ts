import { ComposedSecret, Secret } from '../../util/secrets/secret.ts';
import { Script } from '../../util/sh.ts';

/** A value and all that it contains: items, keys and fields, and the values in scripts and secrets. It calls no getter. */
export function nestedValues(root: unknown): readonly unknown[] {
  const all = [root];
  const seen = new Set<object>();
  // The list grows in the loop.
  for (const value of all) {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || seen.has(value)) continue;
    seen.add(value);
    if (Array.isArray(value)) for (const item of value) all.push(item);
    else if (value instanceof Script) all.push(value.source?.values ?? value.secrets);
    else if (value instanceof Secret) all.push(ComposedSecret.partsOf(value));
    else
      for (const key of Object.keys(value)) all.push(key, Object.getOwnPropertyDescriptor(value, key)?.value);
  }
  return all;
}

/** The nested strings that match a pattern, including secret strings. The literal code of a script is not among them. */
export function nestedStrings(root: unknown, pattern: RegExp): readonly string[] {
  const found: string[] = [];
  for (const value of nestedValues(root))
    if (typeof value === 'string') {
      if (pattern.test(value)) found.push(value);
    } else if (
      typeof value === 'object' &&
      value instanceof Secret &&
      !ComposedSecret.partsOf(value) &&
      value.matches(pattern, false)
    )
      found.push(value.reveal());
  return found;
}
