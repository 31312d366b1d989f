// Unquoted `yes`, `no`, `on` and `off` are booleans. Their text is kept beside them, for readers that need a string.
import type { Definition } from '../draft.ts';
import type { Value, Vars } from '../inventory.ts';
import { guardVars, markTemplates } from './templates.ts';

export type Item = Pick<Definition, 'value' | 'template' | 'words'>;

/** The boolean that a word means in YAML 1.1; undefined for other text. */
export function booleanOf(word: string): boolean | undefined {
  if (/^(?:yes|Yes|YES|on|On|ON)$/.test(word)) return true;
  return /^(?:no|No|NO|off|Off|OFF)$/.test(word) ? false : undefined;
}

/** The list or map of these items, with the text of its words; undefined if it has none. */
export function wordsOf(items: readonly (Item & { readonly key?: string })[]): Value | undefined {
  if (items.every(({ words }) => words === undefined)) return undefined;
  const entries = items.map(({ key, value, words = value }) => [key ?? '', words] as const);
  const isList = items[0]?.key === undefined;
  return markTemplates(isList ? entries.map(([, item]) => item) : Object.fromEntries(entries), items);
}

/** The variables of definitions. @param part with `words`, only those that contain such words, and with their text */
export function varsOf(definitions: ReadonlyMap<string, Item>, part: 'value' | 'words' = 'value'): Vars {
  const chosen = [...definitions].filter(([, each]) => each[part] !== undefined);
  return guardVars(
    Object.fromEntries(chosen.map(([name, each]) => [name, each[part] ?? null])),
    new Map(chosen.flatMap(([name, { template }]) => (template === undefined ? [] : [[name, template]]))),
  );
}
