import { OCTAL_MODE } from '../../../util/shapes/scalars.ts';

const CLASSES: Readonly<Record<string, number>> = { u: 0o4700, g: 0o2070, o: 0o1007, a: 0o7777 };
const BITS: Readonly<Record<string, number>> = { r: 0o444, w: 0o222, x: 0o111, s: 0o6000, t: 0o1000 };

/** Whether a valid mode depends on the present one. */
export function isSymbolic(mode: string | undefined): boolean {
  return mode !== undefined && !OCTAL_MODE.test(mode);
}

/** The mode as an argument of chmod that depends on no umask. */
export function chmodWord(mode: string): string {
  return String(mode).replace(/(^|,)(?=[-+])/g, '$1a');
}

/** With fewer than five digits, GNU chmod keeps the set-user-id and set-group-id bits of a directory. */
export function directoryMode(mode: string | undefined): string | undefined {
  return mode === undefined || isSymbolic(mode) ? mode : String(mode).padStart(5, '0');
}

/** The permission bits after GNU chmod. */
export function modeAfter(mode: string, before: number, isDirectory = false): number {
  if (!isSymbolic(mode)) return Number.parseInt(mode, 8);
  let bits = before;
  for (const clause of chmodWord(mode).split(',')) {
    const affected = union(clause.replace(/[-+=].*/, ''), CLASSES);
    for (const [, operator, letters = ''] of clause.matchAll(/([-+=])(\w*)/g)) {
      const given = bitsOf(letters, bits, isDirectory) & affected;
      if (operator === '=') bits &= ~affected | (isDirectory ? 0o6000 : 0);
      bits = operator === '-' ? bits & ~given : bits | given;
    }
  }
  return bits;
}

function bitsOf(letters: string, now: number, isDirectory: boolean): number {
  const copied = ['o', 'g', 'u'].indexOf(letters);
  if (copied >= 0) return ((now >> (3 * copied)) & 0o7) * 0o111;
  return union(letters, { ...BITS, X: isDirectory || (now & 0o111) !== 0 ? 0o111 : 0 });
}

function union(letters: string, table: Readonly<Record<string, number>>): number {
  return [...letters].reduce((all, letter) => all | (table[letter] ?? 0), 0);
}
