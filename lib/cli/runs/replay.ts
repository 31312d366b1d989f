import type { RecordedRun } from '../../model/results/recorded-run.ts';
import type { Output, Verbosity } from '../../report/options.ts';
import { createReporter, hasColour } from '../../report/reporter.ts';
import { describeError } from '../../report/text/describe.ts';
import { painter } from '../../report/text/paint.ts';
import { printable } from '../../report/text/printable.ts';

export interface ReplayOptions {
  readonly output: Exclude<Output, 'live'>;
  readonly verbosity: Verbosity;
  /** Show the diffs that were recorded. */
  readonly diff: boolean;
}

/** Shows a run again on stdout, with the durations that it had. */
export async function replay(
  { events }: RecordedRun,
  { output, verbosity, diff }: ReplayOptions,
): Promise<void> {
  const { stdout, stderr } = process;
  const colour = hasColour(stdout);
  let now = 0;
  const reporter = await createReporter(output, {
    ...{ stdout, stderr, verbosity, colour, diff },
    clock: () => now,
  });
  for (const { at, event } of events) {
    now = at;
    reporter.onEvent(event);
  }
  await reporter.end();
  if (output === 'json') return;
  // The reporters leave the error that stopped a run to the program.
  for (const { event } of events) {
    if (event.type !== 'error') continue;
    stdout.write(
      `${[printable(event.error.what), ...describeError(event.error, painter(colour))].join('\n')}\n`,
    );
  }
}
