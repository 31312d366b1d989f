import { inputError } from '../../util/errors.ts';
import { CONTAINER, ITEM, joinTexts, lettersOf, reserve } from '../budget.ts';
import { undefinedError } from '../errors.ts';
import type { Operation } from '../operations.ts';
import { calculate } from '../python/arithmetic.ts';
import { isEqual, order } from '../python/compare.ts';
import { PythonRandom, withoutSeed } from '../python/python-random.ts';
import { ValueSet } from '../python/value-set.ts';
import { isTrue, itemsOf, numberOf, plain, text, Undefined } from '../values.ts';
import { attribute, member, withNames } from './paths.ts';

/** Filters for lists, by name. */
export const listFilters: Readonly<Record<string, Operation>> = {
  list: ['', (value) => itemsOf(value)],
  length: ['', (value) => itemsOf(value).length],
  count: ['', (value) => itemsOf(value).length],
  first: ['', (value) => itemAt(value, 0, 'first')],
  last: ['', (value) => itemAt(value, -1, 'last')],
  join: [
    'd attribute',
    (value, separator = '', path) =>
      joinTexts(
        itemsOf(value).map((item) => text(path === undefined ? item : attribute(item, path))),
        text(separator),
      ),
  ],
  reverse: [
    '',
    (value) =>
      typeof plain(value) === 'string'
        ? lettersOf(text(value)).reverse().join('')
        : [...itemsOf(value)].reverse(),
  ],
  sort: [
    'reverse case_sensitive attribute',
    (value, reverse = false, isSensitive = false, path) =>
      sorted(itemsOf(value), isTrue(reverse), isTrue(isSensitive), path),
  ],
  unique: [
    'case_sensitive attribute',
    (value, isSensitive = false, path) => unique(itemsOf(value), isTrue(isSensitive), path),
  ],
  min: [
    'case_sensitive attribute',
    (value, isSensitive = false, path) => extreme(value, 'min', isSensitive, path),
  ],
  max: [
    'case_sensitive attribute',
    (value, isSensitive = false, path) => extreme(value, 'max', isSensitive, path),
  ],
  sum: [
    'attribute start',
    (value, path, start = 0) =>
      itemsOf(value).reduce(
        (sum, item) =>
          calculate('+', sum, path === undefined || path === null ? item : attribute(item, path)),
        start,
      ),
  ],
  groupby: ['attribute default', (value, path, otherwise) => groupBy(itemsOf(value), path, otherwise)],
  product: [
    'a b',
    (value, ...others) => product([value, ...others.filter((other) => other !== undefined)].map(itemsOf)),
  ],
  flatten: [
    'levels skip_nulls',
    (value, levels, skip = true) => flatten(itemsOf(value), levels, isTrue(skip)),
  ],
  union: ['other', (value, other) => unique([...itemsOf(value), ...itemsOf(other)], true)],
  intersect: ['other', (value, other) => unique(itemsOf(value).filter(isIn(other)), true)],
  difference: ['other', (value, other) => unique(without(value, other), true)],
  symmetric_difference: [
    'other',
    (value, other) => unique([...without(value, other), ...without(other, value)], true),
  ],
  batch: [
    'linecount fill_with',
    (value, size, filler) => batches(itemsOf(value), numberOf(size), filler ?? undefined),
  ],
  slice: [
    'slices fill_with',
    (value, count, filler = null) => columns(itemsOf(value), numberOf(count), filler),
  ],
  zip: [
    'a b c d',
    (value, ...others) => {
      const lists = [value, ...others.filter((other) => other !== undefined)].map(itemsOf);
      const length = Math.min(...lists.map((list) => list.length));
      return Array.from({ length }, (_, i) => lists.map((list) => list[i]));
    },
  ],
  zip_longest: [
    'a b c d fillvalue',
    (value, a, b, c, d, filler = null) => {
      const lists = [value, ...[a, b, c, d].filter((other) => other !== undefined)].map(itemsOf);
      const length = Math.max(...lists.map((list) => list.length));
      return Array.from({ length }, (_, i) => lists.map((list) => (i < list.length ? list[i] : filler)));
    },
  ],
  shuffle: ['seed', shuffle],
  extract: [
    'container morekeys',
    (value, container, more) => {
      const keys = [value, ...[more ?? []].flat()];
      return keys.reduce<unknown>((found, key) => member(found, key, `the key "${text(key)}"`), container);
    },
  ],
};

function product(lists: readonly (readonly unknown[])[]): readonly unknown[] {
  return lists.reduce<readonly (readonly unknown[])[]>(
    (rows, list) => {
      reserve(rows.length * list.length * CONTAINER);
      return rows.flatMap((row) => list.map((item) => row.concat([item])));
    },
    [[]],
  );
}

/** Lists of `size` items; with a filler, the last one is as long as the others. */
function batches(items: readonly unknown[], size: number, filler: unknown): readonly unknown[] {
  if (size < 1) throw inputError('"batch" needs a number greater than 0');
  return Array.from({ length: Math.ceil(items.length / size) }, (_, i) => {
    const batch = items.slice(i * size, (i + 1) * size);
    if (filler === undefined) return batch;
    reserve(size * ITEM);
    return [...batch, ...Array.from({ length: size - batch.length }, () => filler)];
  });
}

/** `count` lists, of which the first ones may be one item longer. */
function columns(items: readonly unknown[], count: number, filler: unknown): readonly unknown[] {
  reserve(count * CONTAINER);
  const longer = items.length % count;
  const start = (i: number) => i * Math.floor(items.length / count) + Math.min(i, longer);
  return Array.from({ length: count }, (_, i) => [
    ...items.slice(start(i), start(i + 1)),
    ...(filler !== null && i >= longer ? [filler] : []),
  ]);
}

/** @throws PlayError `input` without a seed */
function shuffle(value: unknown, seed: unknown): readonly unknown[] {
  if (seed !== undefined && seed !== null) return new PythonRandom(plain(seed)).shuffled(itemsOf(value));
  throw withoutSeed('shuffle', '{{ servers | shuffle(seed=inventory_hostname) }}');
}

function itemAt(value: unknown, index: number, which: string): unknown {
  const item = itemsOf(value).at(index);
  return item === undefined ? missing(which) : item;
}

function missing(which: string): Undefined {
  return new Undefined(() => undefinedError(`the ${which} item of an empty list is not defined`));
}

function isIn(list: unknown): (item: unknown) => boolean {
  const items = new ValueSet(itemsOf(list));
  return (item) => items.has(item);
}

function without(value: unknown, other: unknown): readonly unknown[] {
  const isInOther = isIn(other);
  return itemsOf(value).filter((item) => !isInOther(item));
}

/** The value to compare by: an attribute, and without regard to case. */
function keyOf(item: unknown, isSensitive: boolean, path: unknown): unknown {
  const key = plain(path === undefined || path === null ? item : attribute(item, path));
  return typeof key === 'string' && !isSensitive ? key.toLowerCase() : key;
}

function comparer(isSensitive: boolean, path: unknown): (a: unknown, b: unknown) => number {
  const paths = typeof path === 'string' ? path.split(',') : [path];
  const keys = (item: unknown) => paths.map((each) => keyOf(item, isSensitive, each));
  return (a, b) => order(keys(a), keys(b));
}

/** The items in order: by an attribute, or by themselves. */
export function sorted(
  items: readonly unknown[],
  isReverse: boolean,
  isSensitive: boolean,
  path: unknown,
): readonly unknown[] {
  const compare = comparer(isSensitive, path);
  return [...items].sort(isReverse ? (a, b) => compare(b, a) : compare);
}

/** Pairs of a value and the items that have it, in the order of the values. */
function groupBy(items: readonly unknown[], path: unknown, otherwise: unknown): readonly unknown[] {
  const keyed = items.map((item) => {
    const found = attribute(item, path);
    return { item, value: found instanceof Undefined && otherwise !== undefined ? otherwise : found };
  });
  const groups: { readonly value: unknown; readonly items: unknown[] }[] = [];
  for (const { item, value } of keyed.sort((a, b) => comparer(false, undefined)(a.value, b.value))) {
    const last = groups.at(-1);
    if (last !== undefined && isEqual(keyOf(last.value, false, undefined), keyOf(value, false, undefined))) {
      last.items.push(item);
    } else groups.push({ value, items: [item] });
  }
  return groups.map((group) => withNames([group.value, group.items], ['grouper', 'list']));
}

function unique(items: readonly unknown[], isSensitive: boolean, path?: unknown): readonly unknown[] {
  const seen = new ValueSet();
  return items.filter((item) => seen.add(keyOf(item, isSensitive, path)));
}

function extreme(value: unknown, which: 'min' | 'max', isSensitive: unknown, path: unknown): unknown {
  const compare = comparer(isTrue(isSensitive), path);
  const [first, ...others] = itemsOf(value);
  if (first === undefined) return missing(which);
  const better = which === 'min' ? -1 : 1;
  return others.reduce((best, item) => (compare(item, best) * better > 0 ? item : best), first);
}

function flatten(items: readonly unknown[], levels: unknown, skip: boolean): readonly unknown[] {
  const depth = levels === undefined || levels === null ? Number.POSITIVE_INFINITY : numberOf(levels);
  return items.flatMap((item) => {
    if (skip && (item === null || item === 'None' || item === 'null')) return [];
    return Array.isArray(item) && depth >= 1 ? flatten(item, depth - 1, skip) : [item];
  });
}
