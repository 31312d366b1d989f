import { stripVTControlCharacters } from 'node:util';
import type { Stream } from '../options.ts';
import { untab } from './text.ts';

/** The columns of a log or a help text. */
export const COLUMNS = 80;

/** A colour's escape sequence, or a character. */
const CELL = /\p{Cc}\[\d+m|./gsu;
/** A word, or a clause that begins with `ts-play`: a command with a line break would be pasted as two commands. */
const WORD = / *(?:(?:\S*(?:npx|pnpm exec|yarn) )?\S*ts-play \S.*?(?:[,;:.](?= )|$)|[^ ]+)/g;
/** Characters that take two columns, also the marks that these scripts share, but not their half-width forms. */
const WIDE =
  /(?![\uff61-\uffdc])[\p{sc=Han}\p{sc=Hangul}\p{sc=Hiragana}\p{sc=Katakana}\p{Emoji_Presentation}\u3000-\u3029\u3030-\u303e\u309b-\u3247\u3250-\u33ff\ufe10-\ufe19\ufe30-\ufe6b\uff01-\uff60\uffe0-\uffe6]/gu;

/** The width of a terminal; undefined for a file or a pipe, whose lines stay whole for `grep`. */
export function columnsOf({ isTTY, columns }: Stream): number | undefined {
  return isTTY && columns ? columns : undefined;
}

/** The columns that a line takes. */
export function widthOf(line: string): number {
  const text = stripVTControlCharacters(untab(line));
  return [...text].length + (text.match(WIDE)?.length ?? 0);
}

/** Breaks long lines between words. @param hanging how much more their continuations are indented */
export function fold(text: string, columns: number | undefined, hanging = 4): string {
  if (columns === undefined) return text;
  const lines = text.split('\n');
  return lines
    .flatMap((line) => (widthOf(line) <= columns ? line : broken(untab(line), columns, hanging)))
    .join('\n');
}

function broken(line: string, columns: number, hanging: number): readonly string[] {
  const margin = Math.min(stripVTControlCharacters(line).search(/\S|$/) + hanging, columns >> 1);
  const lines: string[] = [];
  let current = '';
  let used = 0;
  for (const word of line.match(WORD) ?? []) {
    const isTooLong = margin + widthOf(word.trimStart()) > columns && !word.includes('ts-play ');
    for (let piece of isTooLong ? (word.match(CELL) ?? []) : [word]) {
      if (used > 0 && used + widthOf(piece) > columns) {
        lines.push(current.trimEnd());
        [current, used, piece] = [' '.repeat(margin), margin, piece.trimStart()];
      }
      current += piece;
      used += widthOf(piece);
    }
  }
  return [...lines, current];
}
