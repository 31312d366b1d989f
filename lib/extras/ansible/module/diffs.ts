import type { Change } from '../../../model/task.ts';
import { isMap } from '../../../util/kinds.ts';

/** With these, no plan would still hold a second later. */
const TIMES = ['atime', 'mtime'];

/**
 * The changes of a module that reports one, with the texts of its `diff`.
 * @param hasSecrets then the old text is hidden: it may have the old secret
 */
export function changesOf(diff: unknown, subject: string, hasSecrets: boolean): readonly Change[] {
  const texts = [diff].flat().flatMap((each) => {
    if (!isMap(each)) return [];
    const [before, after] = [textOf(each['before']), textOf(each['after'] ?? each['prepared'])];
    if (before === after || each['src_binary'] || each['dst_binary'] || `${before}${after}`.includes('\0'))
      return [];
    const header = each['after_header'] ?? each['before_header'];
    const kept = new Set(after.split('\n'));
    return {
      before: hasSecrets ? before.replaceAll(/[^\n]+/g, (line) => (kept.has(line) ? line : '***')) : before,
      after,
      path: typeof header === 'string' && header ? header.replace(/ \(content\)$/, '') : subject,
      hidesContext: hasSecrets || typeof each['before'] === 'string',
    };
  });
  return texts.length === 0 ? [{ what: 'run' }] : texts.map((text) => ({ what: 'run', text }));
}

function textOf(value: unknown): string {
  if (typeof value === 'string' || value === undefined || value === null) return value ?? '';
  const sorted = (_: string, item: unknown) =>
    isMap(item)
      ? Object.fromEntries(
          Object.entries(item)
            .filter(([key]) => !TIMES.includes(key))
            .sort(([a], [b]) => (a < b ? -1 : 1)),
        )
      : item;
  return `${JSON.stringify(value, sorted, 2)}\n`;
}
