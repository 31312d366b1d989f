import type { Item } from '../../../report/record/item.ts';
import type { Detail, PageStatus } from '../../../report/record/page-data.ts';

export interface Selection {
  /** Words that must all occur, in any text of a task. */
  readonly text: string;
  /** Empty: all. */
  readonly statuses: ReadonlySet<PageStatus>;
}

export function isEverything({ text, statuses }: Selection): boolean {
  return text.trim() === '' && statuses.size === 0;
}

/** The items with one of the statuses, and with all words. */
export function selected(items: readonly Item[], { text, statuses }: Selection): readonly Item[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean).map(finder);
  return items.filter(
    (item) => (statuses.size === 0 || statuses.has(item.status)) && words.every((isIn) => isIn(item)),
  );
}

/** Many items have the same texts, so each text is searched once. */
function finder(word: string): (item: Item) => boolean {
  const texts = new Map<string, boolean>();
  const details = new Map<Detail, boolean>();
  const isInText = (text: string) => remembered(texts, text, () => text.toLowerCase().includes(word));
  const isInDetail = (detail: Detail) =>
    remembered(details, detail, () => textsOf(detail).some((text) => text.toLowerCase().includes(word)));
  return (item) =>
    isInText(item.host) ||
    isInText(item.title) ||
    isInText(item.role) ||
    isInText(item.play) ||
    isInDetail(item.detail);
}

function textsOf({ changes = [], reason, error, preview, diff, output }: Detail): readonly string[] {
  return [
    ...changes,
    reason,
    error?.what,
    error?.where,
    error?.why,
    error?.next,
    preview,
    diff,
    output,
  ].filter((text) => text !== undefined);
}

/** Older browsers lack `getOrInsertComputed`. */
function remembered<K>(known: Map<K, boolean>, key: K, test: () => boolean): boolean {
  const result = known.get(key) ?? test();
  known.set(key, result);
  return result;
}
