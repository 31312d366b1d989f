import { inputError } from '../../util/errors.ts';
import { counted, joinTexts, lettersOf } from '../budget.ts';
import { center } from '../filters/layout-filters.ts';
import { capitalize, replaceText, split, splitLines, strip } from '../filters/text-filters.ts';
import { type Arguments, type Operation, run } from '../operations.ts';
import { trackMutation } from '../taint.ts';
import {
  isMap,
  isTrue,
  itemsOf,
  kindOf,
  mapFrom,
  mapOf,
  numberOf,
  pairsOf,
  plain,
  text,
  valueAt,
} from '../values.ts';
import { isEqual } from './compare.ts';
import { formatFields, padded } from './format.ts';
import { indexIn, listChanges, mapChanges } from './mutable.ts';

const texts: Readonly<Record<string, Operation>> = {
  split: ['sep maxsplit', (value, separator, most) => split(text(value), separator, most)],
  rsplit: [
    'sep maxsplit',
    (value, separator, most) =>
      split(reversed(value), separator && reversed(separator), most)
        .map(reversed)
        .reverse(),
  ],
  splitlines: ['keepends', (value, keepsEnds) => splitLines(text(value), isTrue(keepsEnds))],
  partition: ['sep', (value, mark) => partition(text(value), text(mark))],
  rpartition: ['sep', (value, mark) => partition(reversed(value), reversed(mark)).map(reversed).reverse()],
  format: ['*', (value, args) => formatFields(text(value), args as Arguments)],
  ljust: [
    'width fillchar',
    (value, width, fill = ' ') => padded(text(value), numberOf(width), '<', text(fill)),
  ],
  rjust: [
    'width fillchar',
    (value, width, fill = ' ') => padded(text(value), numberOf(width), '>', text(fill)),
  ],
  center: ['width fillchar', (value, width, fill = ' ') => center(text(value), numberOf(width), text(fill))],
  title: ['', (value) => text(value).replace(/\p{L}+/gu, capitalize)],
  removeprefix: ['prefix', (value, prefix) => withoutPrefix(text(value), text(prefix))],
  removesuffix: ['suffix', (value, suffix) => reversed(withoutPrefix(reversed(value), reversed(suffix)))],
  join: ['list', (value, list) => joinTexts(itemsOf(list).map(text), text(value))],
  lower: ['', (value) => text(value).toLowerCase()],
  upper: ['', (value) => text(value).toUpperCase()],
  capitalize: ['', (value) => capitalize(text(value))],
  strip: ['chars', (value, chars) => strip(text(value), chars)],
  lstrip: ['chars', (value, chars) => strip(text(value), chars, 'start')],
  rstrip: ['chars', (value, chars) => strip(text(value), chars, 'end')],
  replace: ['old new count', replaceText],
  startswith: [
    'prefix',
    (value, prefix) => [prefix].flat().some((each) => text(value).startsWith(text(each))),
  ],
  endswith: ['suffix', (value, suffix) => [suffix].flat().some((each) => text(value).endsWith(text(each)))],
  count: ['part', (value, part) => text(value).split(text(part)).length - 1],
  find: ['part start', find],
  rfind: ['part', (value, part) => text(value).lastIndexOf(text(part))],
  index: [
    'part start',
    (value, part, start) => {
      const index = find(value, part, start);
      if (index < 0) throw inputError('the substring was not found');
      return index;
    },
  ],
  isdigit: matches(/^\p{Nd}+$/u),
  isdecimal: matches(/^\p{Nd}+$/u),
  isnumeric: matches(/^\p{N}+$/u),
  isalpha: matches(/^\p{L}+$/u),
  isalnum: matches(/^[\p{L}\p{N}]+$/u),
  isspace: matches(/^\s+$/),
  islower: matches(/^(?=.*\p{Ll})\P{Lu}+$/su),
  isupper: matches(/^(?=.*\p{Lu})\P{Ll}+$/su),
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
  items: ['', (value) => pairsOf(mapOf(value))],
  keys: ['', itemsOf],
  copy: ['', (value) => mapFrom(pairsOf(mapOf(value)))],
  ...mapChanges,
  values: ['', (value) => pairsOf(mapOf(value)).map(([, item]) => item)],
  get: [
    'key default',
    (value, key, otherwise = null) => {
      const found = valueAt(mapOf(value), text(key));
      return found === undefined ? otherwise : found;
    },
  ],
};

const lists: Readonly<Record<string, Operation>> = {
  ...listChanges,
  copy: ['', (value) => [...itemsOf(value)]],
  index: ['item', indexIn],
  count: ['item', (value, item) => itemsOf(value).filter((each) => isEqual(each, item)).length],
};

function matches(pattern: RegExp): Operation {
  return ['', (value) => pattern.test(text(value))];
}

function reversed(value: unknown): string {
  return lettersOf(text(value)).reverse().join('');
}

function find(value: unknown, part: unknown, start: unknown = 0): number {
  const from = numberOf(start);
  return text(value).indexOf(text(part), from < 0 ? text(value).length + from : from);
}

function partition(value: string, mark: string): readonly string[] {
  const [before = '', after] = split(value, mark, 1);
  return after === undefined ? [before, '', ''] : [before, mark, after];
}

function withoutPrefix(value: string, prefix: string): string {
  return value.startsWith(prefix) ? value.slice(prefix.length) : value;
}

/** Calls a method of a string, a list or a map, such as `name.split('.')`. @throws PlayError `input` for others */
export function callMethod(value: unknown, name: string, args: Arguments): unknown {
  const known = plain(value);
  const table = typeof known === 'string' ? texts : isMap(known) ? maps : Array.isArray(known) ? lists : {};
  const method = Object.hasOwn(table, name) ? table[name] : undefined;
  if (method !== undefined) {
    const result = run(method, name, value, args);
    if (method === listChanges[name] || method === mapChanges[name]) trackMutation();
    return result;
  }
  const names = Object.keys(table);
  throw inputError(`the method "${name}" of ${kindOf(known)} is not supported`, {
    next: names.length === 0 ? undefined : `the supported methods are: ${names.join(', ')}`,
  });
}
