import { inputError } from '../../util/errors.ts';
import { counted } from '../budget.ts';
import type { Operation, Special } from '../operations.ts';
import { contains } from '../python/compare.ts';
import {
  isFloat,
  isMap,
  isTrue,
  itemsOf,
  mapFrom,
  mapOf,
  pairsOf,
  plain,
  putKey,
  text,
  Undefined,
  valueAt,
} from '../values.ts';
import { sorted } from './list-filters.ts';
import { attribute, member } from './paths.ts';

/** Filters for any value and for maps, by name. */
export const dataFilters: Readonly<Record<string, Operation>> = {
  default: ['default_value boolean', fallback],
  d: ['default_value boolean', fallback],
  mandatory: [
    'msg',
    (value, message) => {
      if (value instanceof Undefined && message !== undefined) throw inputError(text(message));
      return value instanceof Undefined ? value.fail() : value;
    },
  ],
  ternary: [
    'true_val false_val none_val',
    (value, yes, no, none) => {
      if (value === null && none !== undefined && none !== null) return none;
      if (yes === undefined || no === undefined) throw inputError('"ternary" needs two values');
      return isTrue(value) ? yes : no;
    },
  ],
  bool: [
    '',
    (value) => {
      const known = plain(value);
      if (known === null || typeof known === 'boolean') return known;
      return ['yes', 'on', '1', 'true'].includes(String(known).toLowerCase());
    },
  ],
  items: ['', (value) => pairsOf(mapOf(value))],
  type_debug: ['', typeName],
  dict2items: [
    'key_name value_name',
    (value, key = 'key', name = 'value') =>
      pairsOf(mapOf(value)).map(([each, item]) => ({ [text(key)]: each, [text(name)]: item })),
  ],
  items2dict: [
    'key_name value_name',
    (value, key = 'key', name = 'value') =>
      mapFrom(itemsOf(value).map((item) => [required(item, text(key)), required(item, text(name))])),
  ],
  dictsort: [
    'case_sensitive by reverse',
    (value, isSensitive = false, by = 'key', isReverse = false) => {
      const column = ['key', 'value'].indexOf(text(by));
      if (column < 0) throw inputError('"dictsort" sorts by key or by value');
      return sorted(pairsOf(mapOf(value)), isTrue(isReverse), isTrue(isSensitive), column);
    },
  ],
  subelements: [
    'subelements skip_missing',
    (value, path, isSkipped = false) => {
      return elementsOf(value).flatMap((item) => {
        const found = attribute(item, Array.isArray(path) ? path.map(text).join('.') : path);
        if (found instanceof Undefined && isTrue(isSkipped)) return [];
        return itemsOf(found).map((each) => counted([item, each]));
      });
    },
  ],
  rekey_on_member: [
    'key duplicates',
    (value, key, duplicates = 'error') => {
      const entries = elementsOf(value).map(
        (item) => [text(member(item, key, `the key "${text(key)}"`)), item] as const,
      );
      const names = entries.map(([name]) => name);
      const twice = names.find((name, i) => names.indexOf(name) !== i);
      if (twice === undefined || duplicates === 'overwrite') return mapFrom(entries);
      throw inputError(`two items have the ${text(key)} "${twice}"`);
    },
  ],
};

/** `combine` takes any number of maps. */
export const mapFilters: Readonly<Record<string, Special>> = {
  combine(value, { positional, named }) {
    const isRecursive = isTrue(named.get('recursive') ?? false);
    const lists = text(named.get('list_merge') ?? 'replace');
    const unknown = named.keys().find((name) => name !== 'recursive' && name !== 'list_merge');
    if (unknown !== undefined) throw inputError(`"combine" has no argument "${unknown}"`);
    const given = [value, ...positional].flatMap((each) => (Array.isArray(each) ? each : [each]));
    const maps = given.filter((each) => each !== null);
    return maps.reduce<unknown>((merged, map) => merge(merged, map, isRecursive, lists), {});
  },
};

function typeName(value: unknown): string {
  const known = plain(value);
  if (typeof known === 'number') return isFloat(value) ? 'float' : 'int';
  if (typeof known !== 'object') return typeof known === 'string' ? 'str' : 'bool';
  return known === null ? 'NoneType' : Array.isArray(known) ? 'list' : 'dict';
}

function fallback(value: unknown, otherwise: unknown = '', isForEmpty: unknown = false): unknown {
  return value instanceof Undefined || (isTrue(isForEmpty) && !isTrue(value)) ? otherwise : value;
}

/** The values of a map, or the items of a list. */
function elementsOf(value: unknown): readonly unknown[] {
  const known = plain(value);
  return isMap(known) ? pairsOf(known).map(([, item]) => item) : itemsOf(known);
}

function required(map: unknown, key: string): unknown {
  const value = valueAt(mapOf(map), key);
  if (value === undefined) throw inputError(`an item of "items2dict" has no key "${key}"`);
  return value;
}

function merge(low: unknown, high: unknown, isRecursive: boolean, lists: string): unknown {
  const result: Record<string, unknown> = mapFrom(pairsOf(mapOf(low)));
  for (const [key, value] of pairsOf(mapOf(high))) {
    const before = valueAt(result, String(plain(key)));
    const isMerged = isRecursive && isMap(before) && isMap(value);
    const merged = isMerged ? merge(before, value, true, lists) : mergeLists(before, value, lists);
    putKey(result, key, merged);
  }
  return result;
}

function mergeLists(low: unknown, high: unknown, how: string): unknown {
  if (!Array.isArray(low) || !Array.isArray(high) || how === 'replace') return high;
  if (how === 'keep') return low;
  const others = how.endsWith('_rp') ? low.filter((item) => !contains(high, item)) : low;
  if (how.startsWith('append')) return [...others, ...high];
  if (how.startsWith('prepend')) return [...high, ...others];
  throw inputError(`"combine" has no list_merge "${how}"`);
}
