// Lists and maps that a template changes. It gets copies of the variables, so no other template or host sees a change.
import { inputError } from '../../util/errors.ts';
import { grown } from '../budget.ts';
import type { Arguments, Operation } from '../operations.ts';
import type { Scope } from '../scope.ts';
import { trackMutation } from '../taint.ts';
import {
  isMap,
  isTrue,
  itemsOf,
  LazyMap,
  mapFrom,
  mapOf,
  numberOf,
  pairsOf,
  putKey,
  removeKey,
  text,
  valueAt,
} from '../values.ts';
import { isEqual, order } from './compare.ts';

const namespaces = new WeakSet<object>();

/** A method that changes its list and gives `none`. */
function change(code: (list: unknown[], ...args: unknown[]) => unknown): Operation[1] {
  return (list, ...args) => {
    grown(1);
    code(list as unknown[], ...args);
    return null;
  };
}

export const listChanges: Readonly<Record<string, Operation>> = {
  append: ['item', change((list, item) => list.push(item))],
  extend: [
    'items',
    change((list, more) => {
      const items = [...itemsOf(more)];
      grown(items.length);
      for (const item of items) list.push(item);
    }),
  ],
  insert: ['index item', change((list, index, item) => list.splice(numberOf(index), 0, item))],
  remove: ['item', change((list, item) => list.splice(indexIn(list, item), 1))],
  clear: ['', change((list) => list.splice(0))],
  reverse: ['', change((list) => list.reverse())],
  sort: [
    'reverse',
    change((list, isReverse) => list.sort(isTrue(isReverse) ? (a, b) => order(b, a) : order)),
  ],
  pop: [
    'index',
    (list, index = -1) => {
      if (itemsOf(list).at(numberOf(index)) === undefined)
        throw inputError('the list has no such item for "pop"');
      return (list as unknown[]).splice(numberOf(index), 1)[0];
    },
  ],
};

export const mapChanges: Readonly<Record<string, Operation>> = {
  update: ['*', (map, args) => update(map, pairsOf(dict(args as Arguments)))],
  __setitem__: ['key value', (map, key, value) => update(map, [[key, value]])],
  setdefault: [
    'key default',
    (map, key, value = null) => {
      if (valueAt(mapOf(map), text(key)) === undefined) update(map, [[key, value]]);
      return valueAt(mapOf(map), text(key));
    },
  ],
  pop: [
    'key default',
    (map, key, otherwise) => {
      const found = valueAt(mapOf(map), text(key));
      if (found === undefined && otherwise === undefined)
        throw inputError(`the map has no key "${text(key)}"`);
      removeKey(changeable(map), text(key));
      return found === undefined ? otherwise : found;
    },
  ],
};

const CHANGES = new RegExp(
  String.raw`\b(?:${Object.keys({ ...listChanges, ...mapChanges }).join('|')}|include|import|extends)\b|\]\s*\(`,
);

/** False if the template surely changes no list or map: it names no such method and no other file. */
export function mayChangeValues(template: string): boolean {
  return CHANGES.test(template);
}

/** The scope with a copy of each variable, made when it is first read. */
export function withCopies(scope: Scope): Scope {
  return { ...scope, read: copying(scope.read) };
}

function copying(read: (name: string) => unknown): (name: string) => unknown {
  const copies = new Map<string, unknown>();
  return (name) => {
    if (!copies.has(name)) copies.set(name, copyOf(read(name)));
    return copies.get(name);
  };
}

function copyOf(value: unknown): unknown {
  if (value instanceof LazyMap) return new LazyMap(value.keys, copying(value.read));
  if (Array.isArray(value)) return value.map(copyOf);
  return isMap(value) ? mapFrom(pairsOf(value).map(([key, item]) => [key, copyOf(item)])) : value;
}

export function indexIn(list: unknown, item: unknown): number {
  const index = itemsOf(list).findIndex((each) => isEqual(each, item));
  if (index < 0) throw inputError('the item is not in the list');
  return index;
}

/** Python's `dict`: of a map, of a list of pairs, of named arguments. */
export function dict({ positional, named }: Arguments): Record<string, unknown> {
  const pair = (given: unknown) => {
    const [key, item, ...others] = itemsOf(given);
    if (item !== undefined && others.length === 0) return [key, item] as const;
    throw inputError('"dict" needs a map or a list of pairs', { next: 'dict(names | zip(ports))' });
  };
  const pairs = positional.flatMap((each) => (Array.isArray(each) ? each.map(pair) : pairsOf(mapOf(each))));
  return mapFrom([...pairs, ...named]);
}

export function asNamespace(map: object): object {
  namespaces.add(map);
  return map;
}

/** `set namespace.name = value`. */
export function setAttribute(namespace: unknown, name: string, value: unknown): void {
  if (!isMap(namespace) || !namespaces.has(namespace))
    throw inputError('only the attributes of a namespace can be set', {
      next: 'create one first: {% set ns = namespace() %}',
    });
  update(namespace, [[name, value]]);
  trackMutation();
}

function update(map: unknown, pairs: readonly (readonly [unknown, unknown])[]): null {
  grown(2 * pairs.length);
  for (const [key, value] of pairs) putKey(changeable(map), key, value);
  return null;
}

function changeable(map: unknown): object {
  if (map instanceof LazyMap)
    throw inputError("this map can't be changed", { next: 'change a copy: dict(map)' });
  return mapOf(map);
}
