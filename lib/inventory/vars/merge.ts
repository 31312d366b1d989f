import { Secret } from '../../util/secrets/secret.ts';
import type { InventoryHost, Value, Vars } from '../inventory.ts';
import { type Item, varsOf, wordsOf } from './boolean-words.ts';
import { templatesOf } from './evaluation.ts';
import { markTemplates, overlay, writtenVar } from './templates.ts';

/** `hash_behaviour = merge`: two maps are merged at every depth; any other value replaces the earlier one. */
export function mergeMaps<T extends Item>(earlier: Item | undefined, later: T): T {
  if (earlier === undefined || !isMap(earlier.value) || !isMap(later.value)) return later;
  const both = new Map(itemsOf(earlier.value, earlier));
  for (const [key, item] of itemsOf(later.value, later)) both.set(key, mergeMaps(both.get(key), item));
  const items = [...both].map(([key, item]) => ({ key, ...item }));
  return {
    ...later,
    value: markTemplates(Object.fromEntries(items.map(({ key, value }) => [key, value])), items),
    template: items.find(({ template }) => template !== undefined)?.template,
    words: wordsOf(items),
  };
}

/** The variables of a host, with others that override them or are merged into them. */
export function overridden(
  { vars, hashBehaviour }: Pick<InventoryHost, 'vars' | 'hashBehaviour'>,
  over: Vars,
): Vars {
  const names = Object.keys(over);
  if (hashBehaviour !== 'merge' || names.length === 0) return overlay(vars, over);
  const merged = names.map(
    (name) => [name, mergeMaps(writtenVar(vars, name), writtenVar(over, name))] as const,
  );
  return overlay(vars, varsOf(new Map(merged)));
}

function itemsOf(map: Vars, { template, words }: Item): readonly (readonly [string, Item])[] {
  const places = template && templatesOf(map, template);
  return Object.entries(map).map(([key, value]) => [
    key,
    { value, template: places?.get(key), words: isMap(words) ? words[key] : undefined },
  ]);
}

function isMap(value: Value | undefined): value is Vars {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Secret);
}
