import { maskedLine } from '../../util/secrets/masked-diff.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import { escapeBytes } from '../../util/text/bytes.ts';
import { countLineBreaks, linesOf } from './edit.ts';

/** How much of an old line may be shown: all, what stands before its first `=`, `:` or space, or only its number. */
export type Shown = 'text' | 'name' | 'number';

/** Without digits and the padding of base64, which a secret is likely to have. */
const NAME = /^[A-Za-z_.#;-]+(?:\s*[=:](?=\s*[^=\s])|(?=\s))/;

/** The lines that an edit removes or overwrites, for its changes. Empty lines don't count. */
export function lostLines(before: string, after: string, shown: Shown): readonly string[] {
  const { above, oldPart, newPart } = differingParts(before, after);
  const [old, kept] = [linesOf(oldPart), linesOf(newPart)];
  // A new secret usually replaces an old one.
  const hasNewSecret = newLines(old, kept).some(
    (line) => withoutSecrets(line) !== line && !linesOf(before).includes(line),
  );
  const offset = countLineBreaks(above);
  return lostIndexes(old, kept).flatMap((at) => {
    const text = escapeBytes(old[at]?.trim() ?? '');
    if (text === '') return [];
    if (shown === 'text' && !hasNewSecret) return [maskedLine(text)];
    const name = shown === 'number' ? undefined : NAME.exec(text)?.[0];
    return [name === undefined ? `number ${offset + at + 1}` : `${name} …`];
  });
}

/** What each of the {@link lostLines} has become. Empty if the edit only deletes lines. */
export function successorsOf(
  lost: readonly string[],
  before: string,
  after: string,
  shown: Shown,
): readonly string[] {
  const gained = lostLines(after, before, shown);
  if (gained.length === 0) return [];
  // The new line may contain the part of the old line that is hidden.
  const canName = shown === 'text' && gained.length === lost.length;
  const visible = new Set(canName ? linesOf(withoutSecrets(before)).map((line) => line.trim()) : []);
  return lost.map((line, at) => (visible.has(line) && gained[at]) || 'rewritten');
}

/** The lines of the new text that the old text has nowhere. */
export function addedLines(before: string, after: string): readonly string[] {
  if (before === after) return [];
  const { oldPart, newPart } = differingParts(before, after);
  const changed = newLines(oldPart.split('\n'), newPart.split('\n'));
  // For a few lines, a search is faster than splitting the whole text.
  if (changed.length < 20) return changed.filter((line) => !`\n${before}\n`.includes(`\n${line}\n`));
  const known = new Set(before.split('\n'));
  return changed.filter((line) => !known.has(line));
}

const BLOCK = 1024;

/** Removes most of the equal lines at both ends. Comparing blocks is much faster than comparing lines. */
function differingParts(before: string, after: string) {
  const shorter = Math.min(before.length, after.length);
  const blocksAt = (from: number, to?: number) => before.slice(from, to) === after.slice(from, to);
  let [head, tail] = [0, 0];
  while (head + BLOCK <= shorter && blocksAt(head, head + BLOCK)) head += BLOCK;
  // Two blocks stay, so that the cut at the end cannot precede the first difference.
  while (head + tail + 3 * BLOCK <= shorter && blocksAt(-tail - BLOCK, -tail || undefined)) tail += BLOCK;
  const start = head && before.lastIndexOf('\n', head - 1) + 1;
  const rest = before.length - (before.indexOf('\n', before.length - tail) + 1 || before.length);
  const partOf = (text: string) => text.slice(start, text.length - rest);
  return { above: before.slice(0, start), oldPart: partOf(before), newPart: partOf(after) };
}

function newLines(old: readonly string[], kept: readonly string[]): readonly string[] {
  const [head, tail] = commonEnds(old, kept);
  const changed = kept.slice(head, kept.length - tail);
  const known = new Set(old);
  return changed.filter((line) => !known.has(line));
}

/** The numbers of equal lines at the start and at the end. */
function commonEnds(old: readonly string[], kept: readonly string[]): readonly [number, number] {
  const shorter = Math.min(old.length, kept.length);
  let [head, tail] = [0, 0];
  while (head < shorter && old[head] === kept[head]) head += 1;
  while (head + tail < shorter && old.at(-1 - tail) === kept.at(-1 - tail)) tail += 1;
  return [head, tail];
}

/** A line is also lost if an equal one stays elsewhere, as in another section. One that only moves is not. */
function lostIndexes(old: readonly string[], kept: readonly string[]): readonly number[] {
  const [head, tail] = commonEnds(old, kept);
  const counts = new Map<string | undefined, number>();
  for (const line of kept.slice(head, kept.length - tail)) counts.set(line, (counts.get(line) ?? 0) + 1);
  return [...old.keys()].slice(head, old.length - tail).filter((at) => {
    const count = counts.get(old[at]) ?? 0;
    counts.set(old[at], count - 1);
    return count <= 0;
  });
}
