import { readFileSync, statSync } from 'node:fs';
import { maskedLine } from '../secrets/mask.ts';

/** Longer lines are cut around the column. */
const WIDTH = 100;
/** Larger files are not read again for an error. */
const MAX_BYTES = 20_000_000;
/** Later lines are not shown, because splitting such a file takes too long. */
const MAX_LINE = 100_000;
/** Playbooks and roles. */
export const CODE = /\.[cm]?[jt]sx?$/;
/** Characters that a terminal draws twice as wide. */
const WIDE = /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6]/;

/**
 * The line of a file that an error is about, and a caret below its column:
 * ```
 * 12 |   prot: 22
 *    |   ^
 * ```
 * Values that may be secret are masked. Undefined if the place is no line of a readable file.
 */
export function excerpt(place: {
  readonly file?: string | undefined;
  readonly line?: number | undefined;
  readonly column?: number | undefined;
}): string | undefined {
  const { file, line, column } = place;
  if (file === undefined || line === undefined || column === undefined || line > MAX_LINE) return undefined;
  const lines = linesOf(file);
  const whole = lines?.[line - 1];
  if (lines === undefined || whole === undefined || whole.trim() === '') return undefined;
  const masked = maskedLine(lines, line - 1, CODE.test(file)).trimEnd();
  // A caret within a masked value points at its beginning.
  const hidden = masked.endsWith('***') && !whole.startsWith(masked) ? masked.length - 3 : whole.length;
  const caret = Math.min(column - 1, hidden);
  const from = masked.length <= WIDTH ? 0 : Math.max(0, Math.min(caret - WIDTH / 2, masked.length - WIDTH));
  const shown = printable(`${from > 0 ? '…' : ''}${masked.slice(from + (from > 0 ? 1 : 0), from + WIDTH)}`);
  const number = String(line);
  const before = [...shown.slice(0, caret - from)].map((char) => (WIDE.test(char) ? '\u3000' : ' ')).join('');
  return `${number} | ${shown}\n${' '.repeat(number.length)} | ${before}^`;
}

/** Undefined for an encrypted file, and for a program: places in its output are no places in its text. */
function linesOf(file: string): readonly string[] | undefined {
  try {
    const stats = statSync(file);
    if (!stats.isFile() || stats.size > MAX_BYTES) return undefined;
    const text = readFileSync(file, 'utf8').replace(/^\uFEFF/, '');
    const isProgram = text.startsWith('#!') && (stats.mode & 0o111) !== 0 && !CODE.test(file);
    return isProgram || text.startsWith('$ANSIBLE_VAULT;') ? undefined : text.split(/\r?\n/);
  } catch {
    return undefined;
  }
}

/** A tab is one column wide, like its place. Other control characters could change the terminal. */
function printable(text: string): string {
  return text.replaceAll('\t', ' ').replaceAll(/\p{Cc}|[\u200b-\u200f\u2028-\u202e\u2066-\u2069]/gu, '·');
}
