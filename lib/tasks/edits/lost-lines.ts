import { maskedLine } from '../../util/secrets/masked-diff.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import { escapeBytes } from '../../util/text/bytes.ts';
import { linesOf } from './edit.ts';

/** How much of an old line may be shown: all, what stands before its first `=`, `:` or space, or only its number. */
export type Shown = 'text' | 'name' | 'number';

/** Without digits and the padding of base64, which a secret is likely to have. */
const NAME = /^[A-Za-z_.#;-]+(?:\s*[=:](?=\s*[^=\s])|(?=\s))/;

/** The lines that an edit removes or overwrites, for its changes. Empty lines don't count. */
export function lostLines(before: string, after: string, shown: Shown): readonly string[] {
  const [old, kept] = [linesOf(before), linesOf(after)];
  const known = new Set(old);
  // A new secret usually replaces an old one.
  const hasNewSecret = kept.some((line) => !known.has(line) && withoutSecrets(line) !== line);
  return lostIndexes(old, kept).flatMap((at) => {
    const text = escapeBytes(old[at]?.trim() ?? '');
    if (text === '') return [];
    if (shown === 'text' && !hasNewSecret) return [maskedLine(text)];
    const name = shown === 'number' ? undefined : NAME.exec(text)?.[0];
    return [name === undefined ? `number ${at + 1}` : `${name} …`];
  });
}

/** A line is also lost if an equal one stays elsewhere, as in another section. One that only moves is not. */
function lostIndexes(old: readonly string[], kept: readonly string[]): readonly number[] {
  const shorter = Math.min(old.length, kept.length);
  let [head, tail] = [0, 0];
  while (head < shorter && old[head] === kept[head]) head += 1;
  while (head + tail < shorter && old.at(-1 - tail) === kept.at(-1 - tail)) tail += 1;
  const counts = new Map<string | undefined, number>();
  for (const line of kept.slice(head, kept.length - tail)) counts.set(line, (counts.get(line) ?? 0) + 1);
  return [...old.keys()].slice(head, old.length - tail).filter((at) => {
    const count = counts.get(old[at]) ?? 0;
    counts.set(old[at], count - 1);
    return count <= 0;
  });
}
