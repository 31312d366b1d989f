import type { InventoryHost, Value, Vars } from '../inventory/inventory.ts';
import { booleanOf } from '../inventory/vars/boolean-words.ts';
import type { ExtraVars } from '../inventory/vars/extra-vars.ts';
import { overridden } from '../inventory/vars/merge.ts';
import { overlay } from '../inventory/vars/templates.ts';
import { isInRun, perRun } from '../util/run-scope.ts';
import { Secret } from '../util/secrets/secret.ts';
import type { Schema } from '../validation/schema/schema.ts';
import { partOf } from '../validation/schema/schema-parts.ts';
import { LONG_LIST } from '../validation/schema/values.ts';

/** The long lists that have no boolean where this schema wants a string. */
const wordless = perRun(() => new WeakMap<object, Schema>());

/** The variables of a host and of `-e`, with unquoted `yes`, `no`, `on` and `off` as text, also through templates. */
export function varsWithWords(host: InventoryHost | undefined, extra: ExtraVars): Vars {
  const vars = overlay(host?.vars ?? {}, host?.words?.() ?? {});
  return overridden({ ...host, vars }, overlay(extra.vars, extra.words ?? {}));
}

/**
 * The value, with the word of each boolean in whose place the schema wants a string.
 * @param words the same variable of {@link varsWithWords}; it is read only if there is such a boolean
 */
export function withWordText(
  value: Value | undefined,
  schema: Schema | undefined,
  words: () => unknown,
): Value | undefined {
  if (typeof value === 'boolean' && schema?.type === 'string') {
    const word = words();
    return typeof word === 'string' && booleanOf(word) === value ? word : value;
  }
  if (schema === undefined || typeof value !== 'object' || value === null || value instanceof Secret)
    return value;
  // Each role and host reads the same long lists.
  const isLong = Array.isArray(value) && value.length >= LONG_LIST && isInRun();
  if (isLong && wordless().get(value) === schema) return value;
  let hasWords = false;
  const changed = new Map<string, Value | undefined>();
  for (const [key, item] of Object.entries<Value>(value)) {
    if (typeof item !== 'boolean' && typeof item !== 'object') continue;
    const part = withWordText(item, partOf(schema, key), () => {
      hasWords = true;
      return Reflect.get(Object(words()), key);
    });
    if (part !== item) changed.set(key, part);
  }
  if (isLong && !hasWords) wordless().set(value, schema);
  // An unchanged list keeps its identity, so that it is validated only once.
  if (changed.size === 0) return value;
  if (Array.isArray(value)) return value.map((item, index) => changed.get(String(index)) ?? item);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, changed.get(key) ?? item]));
}
