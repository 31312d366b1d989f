import { isatty } from 'node:tty';
import type { EventError, Listener } from '../model/results/events.ts';
import { EXIT } from '../model/results/exit-code.ts';
import type { Verbosity } from '../report/options.ts';
import {
  createReporter,
  hasColour,
  type Output,
  type Reporter,
  type ReporterOptions,
} from '../report/reporter.ts';
import { Sink } from '../report/stream/sink.ts';
import { describeError } from '../report/text/describe.ts';
import { painter } from '../report/text/paint.ts';
import { forTerminal, printable } from '../report/text/printable.ts';
import { withoutPrintedReason } from './process/ansible-terminal.ts';
import { printError } from './process/failed.ts';
import { whatStopped, whileUnderWay } from './process/guard.ts';
import { whileRead } from './process/outputs.ts';
import { ignoresHangUp, writeErr } from './process/terminal.ts';

export interface ReportedOptions {
  readonly output: Output;
  readonly verbosity: Verbosity;
  readonly diff: boolean;
  /** The playbook's `printsReports`. */
  readonly printsReports?: boolean | undefined;
  /** Creates the reporter for every output except `json`. */
  readonly reporter?: ((options: ReporterOptions) => Reporter) | undefined;
  /** As for reporters. */
  readonly expected?: ReporterOptions['expected'];
}

/** Calls `work` and reports its events on stdout. Ctrl-C, SIGTERM and SIGHUP abort it. */
export async function reported<T>(
  { output, verbosity, diff, printsReports = false, reporter: custom, expected }: ReportedOptions,
  work: (view: Reporter, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const documents: string[] = [];
  const isPrinted = printsReports && output !== 'json';
  const stdout = isPrinted ? process.stderr : process.stdout;
  const options: ReporterOptions = {
    stdout,
    stderr: process.stderr,
    verbosity,
    diff,
    expected,
    colour: hasColour(stdout),
  };
  const reporter =
    custom === undefined || output === 'json'
      ? await createReporter(output, options)
      : forTerminal(custom(options));
  const interrupt = new AbortController();
  const onSignal = () => {
    // A second signal ends the program at once, without waiting for hosts.
    if (interrupt.signal.aborted) process.exit(EXIT.aborted);
    interrupt.abort(new Error('interrupted'));
  };
  const onTerminal = [0, 1, 2].some((stream) => isatty(stream));
  let hungUp = false;
  // A closed terminal causes two SIGHUP, from the kernel and from the shell: the second one must not end the program.
  const onHangUp = () => {
    hungUp = true;
    interrupt.abort(new Error('interrupted'));
  };
  let isUnread = false;
  const ignoreReaders = whileRead(() => {
    isUnread = true;
    interrupt.abort(new Error('interrupted'));
  });
  process.on('SIGINT', onSignal);
  process.on('SIGTERM', onSignal);
  if (!ignoresHangUp()) process.on('SIGHUP', onHangUp);
  let release: (() => void) | undefined;
  const errors: EventError[] = [];
  let hasReturned = false;
  const onEvent: Listener = (event) => {
    // Before its first event a run has not contacted any host: there is nothing to abort.
    release ??= whileUnderWay((error) => interrupt.abort(error));
    if (event.type === 'error') errors.push(withoutPrintedReason(event.error));
    // The work is done: who reads the rest does not matter.
    if (event.type === 'recap') ignoreReaders();
    // What stopping causes on the hosts, such as "Terminated".
    if (isUnread && event.type === 'output') return;
    if (isPrinted && event.type === 'report') documents.push(event.text);
    else reporter.onEvent(event);
  };
  let ended: Promise<void> | undefined;
  const end = () => {
    ended ??= reporter.end();
    return ended;
  };
  try {
    const result = await work({ onEvent, end }, interrupt.signal);
    hasReturned = true;
    return result;
  } finally {
    await end();
    await print(documents);
    release?.();
    ignoreReaders();
    if (isUnread) writeErr('interrupted, because the program that read the output has ended\n');
    printStop(errors, hasReturned);
    process.off('SIGINT', onSignal);
    process.off('SIGTERM', onSignal);
    process.off('SIGHUP', onHangUp);
    // Node.js aborts if it exits normally after its terminal is gone.
    if (hungUp && onTerminal) process.kill(process.pid, 'SIGHUP');
  }
}

/** Writes texts to stdout. After the reporter: on a terminal, it would draw over them. */
async function print(texts: readonly string[]): Promise<void> {
  if (texts.length === 0) return;
  const sink = new Sink(process.stdout);
  for (const text of texts) sink.line(printable(text));
  await sink.end();
}

/**
 * Prints what has stopped a run, here or on a worker, after all other output. The events of the errors have their secrets removed.
 * @param hasReturned otherwise the caller prints what was thrown
 */
function printStop(errors: readonly EventError[], hasReturned: boolean): void {
  const texts = errors.map((error) => [error.what, ...describeError(error, painter(false))].join('\n'));
  const stopped = whatStopped();
  if (stopped) printError(stopped, texts.at(-1));
  else if (hasReturned) for (const text of texts) writeErr(`${printable(text)}\n`);
}
