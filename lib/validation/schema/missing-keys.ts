// A map replaces its whole default, although its type promises the keys of that default.
import { watchAbsentReads } from '../../util/absent-reads.ts';
import { currentStack } from '../../util/caller.ts';
import { filePlace, type Place } from '../../util/errors.ts';
import { ownPlace } from '../../util/stack.ts';
import { isPlainObject } from '../mistakes/unknown-keys.ts';
import { ruleOnRead } from '../rules/read-rules.ts';
import type { Schema } from './schema.ts';
import { partOf, partsOf } from './schema-parts.ts';

/** A variable, or a part of it. */
interface Part {
  readonly path: string;
  readonly schema: Schema | undefined;
  /** A key is expected if all of these defaults have it. */
  readonly defaults: readonly unknown[];
}

/** Whether a schema has a default with keys or items, at any depth. */
function hasDefaultParts(schema: Schema): boolean {
  const hasOwn = typeof schema.default === 'object' && Object.keys(schema.default ?? {}).length > 0;
  return hasOwn || partsOf(schema).some(hasDefaultParts);
}

/**
 * Raises `missing-key` when code reads a key that the default has and the value lacks, at any depth.
 * @param value a copy that belongs to one role and host
 * @param place where the value is set
 */
export function watchMissingKeys(value: unknown, { path, schema, defaults }: Part, place: () => Place): void {
  if (typeof value !== 'object' || value === null) return;
  const samples = defaults.some((each) => each !== undefined) ? defaults : [schema?.default];
  const descend = (key: string, part: unknown, own: readonly unknown[]) =>
    watchMissingKeys(
      part,
      { path: `${path}.${key}`, schema: schema && partOf(schema, key), defaults: own },
      place,
    );
  if (Array.isArray(value)) {
    // If the schema says which keys an item needs, the items of the default are only examples.
    const items =
      'required' in Object(schema && partOf(schema, '0')) ? [] : samples.filter(Array.isArray).flat();
    if (items.length === 0 && !(schema && partsOf(schema).some(hasDefaultParts))) return;
    for (const [index, item] of value.entries()) descend(String(index), item, items);
  }
  if (!isPlainObject(value)) return;
  const maps = samples.filter(isPlainObject);
  const defaultsOf = (key: string) => maps.map((map) => map[key]);
  for (const [key, part] of Object.entries(value)) descend(key, part, defaultsOf(key));
  const missing = Object.keys(maps[0] ?? {}).filter(
    (key) => !(key in value || defaultsOf(key).includes(undefined)),
  );
  if (missing.length === 0) return;
  const raise = ruleOnRead('missing-key');
  watchAbsentReads(value, (key) => {
    if (!missing.includes(key)) return;
    const source = filePlace(place());
    const text = `${path}.${key} is read, but not set: the value of ${path}${source && ` (${source})`} replaces the whole default`;
    raise(text, () => ({ ...place(), ...ownPlace(currentStack()) }));
  });
}
