import { inputError } from '../../util/errors.ts';
import { counted, joinTexts } from '../budget.ts';
import { replaceText, split, strip } from '../filters/text-filters.ts';
import { type Arguments, type Operation, run } from '../operations.ts';
import {
  entriesOf,
  isMap,
  itemsOf,
  keysOf,
  kindOf,
  mapOf,
  numberOf,
  plain,
  text,
  valueAt,
} from '../values.ts';
import { isEqual } from './compare.ts';

const texts: Readonly<Record<string, Operation>> = {
  split: ['sep maxsplit', (value, separator, most) => split(text(value), separator, most)],
  splitlines: [
    '',
    (value) =>
      text(value)
        .replace(/\r?\n$/, '')
        .split(/\r?\n/),
  ],
  join: ['list', (value, list) => joinTexts(itemsOf(list).map(text), text(value))],
  lower: ['', (value) => text(value).toLowerCase()],
  upper: ['', (value) => text(value).toUpperCase()],
  capitalize: ['', (value) => text(value).charAt(0).toUpperCase() + text(value).slice(1).toLowerCase()],
  strip: ['chars', (value, chars) => strip(text(value), chars)],
  lstrip: ['chars', (value, chars) => strip(text(value), chars, 'start')],
  rstrip: ['chars', (value, chars) => strip(text(value), chars, 'end')],
  replace: [
    'old new count',
    (value, old, by, count) =>
      replaceText(text(value), text(old), text(by), count === undefined ? -1 : numberOf(count)),
  ],
  startswith: [
    'prefix',
    (value, prefix) => [prefix].flat().some((each) => text(value).startsWith(text(each))),
  ],
  endswith: ['suffix', (value, suffix) => [suffix].flat().some((each) => text(value).endsWith(text(each)))],
  count: ['part', (value, part) => text(value).split(text(part)).length - 1],
  find: ['part', (value, part) => text(value).indexOf(text(part))],
  isdigit: ['', (value) => /^\p{Nd}+$/u.test(text(value))],
  zfill: [
    'width',
    (value, width) =>
      text(value).replace(
        /^([-+]?)(.*)$/s,
        (_, sign: string, rest: string) => sign + counted(rest.padStart(numberOf(width) - sign.length, '0')),
      ),
  ],
};

const maps: Readonly<Record<string, Operation>> = {
  items: ['', (value) => entriesOf(mapOf(value))],
  keys: ['', (value) => keysOf(mapOf(value))],
  values: ['', (value) => entriesOf(mapOf(value)).map(([, item]) => item)],
  get: [
    'key default',
    (value, key, otherwise = null) => {
      const found = valueAt(mapOf(value), text(key));
      return found === undefined ? otherwise : found;
    },
  ],
};

const lists: Readonly<Record<string, Operation>> = {
  index: [
    'item',
    (value, item) => {
      const index = itemsOf(value).findIndex((each) => isEqual(each, item));
      if (index < 0) throw inputError('the item is not in the list');
      return index;
    },
  ],
  count: ['item', (value, item) => itemsOf(value).filter((each) => isEqual(each, item)).length],
};

/** Calls a method of a string, a list or a map, such as `name.split('.')`. @throws PlayError `input` for others */
export function callMethod(value: unknown, name: string, args: Arguments): unknown {
  const known = plain(value);
  const table = typeof known === 'string' ? texts : isMap(known) ? maps : Array.isArray(known) ? lists : {};
  const method = Object.hasOwn(table, name) ? table[name] : undefined;
  if (method !== undefined) return run(method, name, value, args);
  const names = Object.keys(table);
  throw inputError(`the method "${name}" of ${kindOf(known)} is not supported`, {
    next: names.length === 0 ? undefined : `the supported methods are: ${names.join(', ')}`,
  });
}
