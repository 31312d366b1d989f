import { createInterface } from 'node:readline/promises';
import { printable } from '../../report/text/printable.ts';
import { PlayError } from '../../util/errors.ts';

/** Reads a line from the terminal. @throws PlayError `aborted` for Ctrl-C and Ctrl-D */
export async function ask(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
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
  } finally {
    terminal.close();
  }
}
