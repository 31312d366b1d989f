import { fstatSync } from 'node:fs';
import { createInterface } from 'node:readline/promises';
import { isatty } from 'node:tty';
import { printable } from '../../report/text/printable.ts';
import { PlayError } from '../../util/errors.ts';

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

/**
 * Whether SIGHUP is ignored, as `nohup` intends. Node.js resets the signal's disposition at its start, so only the streams tell:
 * `nohup` leaves none of them on a terminal. A socket leads to a supervising program, which sends the signal deliberately.
 */
export function ignoresHangUp(): boolean {
  // Without bigint, the result for a pipe stays in a shared buffer, and makes the next `require` skip symbolic links.
  return ![0, 1, 2].some(isatty) && !fstatSync(1, { bigint: true }).isSocket();
}

/** Reads a line from the terminal. @throws PlayError `aborted` for Ctrl-C and Ctrl-D */
export async function ask(question: string): Promise<string> {
  using terminal = createInterface({ input: process.stdin, output: process.stderr });
  const interrupted = new AbortController();
  // The terminal does not send a signal for Ctrl-C during a question.
  terminal.on('SIGINT', () => {
    process.kill(process.pid, 'SIGINT');
    interrupted.abort();
  });
  terminal.on('close', () => interrupted.abort());
  try {
    return await terminal.question(printable(question), { signal: interrupted.signal });
  } catch {
    throw new PlayError({ kind: 'aborted', what: 'interrupted' });
  }
}
