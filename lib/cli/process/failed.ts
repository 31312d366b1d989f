import { exitCodeOf } from '../../model/results/exit-code.ts';
import type { Output } from '../../report/options.ts';
import { lastEvents } from '../../run/emit.ts';
import { asPlayError, formatError, type PlayError } from '../../util/errors.ts';
import { maskedMessage } from '../../util/secrets/redact.ts';
import { stackLines } from '../../util/stack.ts';
import { writeErr, writeOut } from './terminal.ts';

const shown = { stacks: false };

/** With `-vvv` on the command line, errors are printed with their stacks. */
export function showStacksFor(args: readonly string[]): void {
  const count = args.reduce((sum, word) => {
    if (word === '--verbose') return sum + 1;
    return /^-[A-Za-z]+$/.test(word) ? sum + word.split('v').length - 1 : sum;
  }, 0);
  shown.stacks = count >= 3;
}

/**
 * Reports an error that ended the program: as text on stderr and, with `--output json`, as events on stdout.
 * @param isRun true for a run, whose last event is a recap
 * @returns the exit code
 */
export function failedCommand(thrown: unknown, output: Output | 'ansible', isRun = true): number {
  const error = asPlayError(thrown, 'failed');
  const exitCode = exitCodeOf(error);
  if (output === 'json') {
    const events = lastEvents(error);
    for (const event of isRun ? events : events.slice(0, -1)) writeOut(`${JSON.stringify(event)}\n`);
  }
  printError(error);
  return exitCode;
}

/** Prints an error on stderr; with `-vvv` its stack, too. */
export function printError(error: PlayError, text = formatError(error)): void {
  const lines = [text];
  if (error.cause instanceof Error) {
    if (shown.stacks) lines.push(stackLines(error.cause));
    else if (error.kind !== 'input' && error.next === undefined) lines.push('  next: -vvv shows the stack');
  }
  writeErr(`${maskedMessage(lines.filter(Boolean).join('\n'))}\n`);
}
