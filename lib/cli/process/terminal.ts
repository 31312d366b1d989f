import { printable } from '../../report/text/printable.ts';

/** Writes to stdout. Names and values in the text can't control the terminal. */
export function writeOut(text: string): void {
  process.stdout.write(printable(text));
}

/** The same for stderr. */
export function writeErr(text: string): void {
  process.stderr.write(printable(text));
}

/** Writes a line to stdout, with its colours. */
export function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
