/** The views of the command line. A reporter shows one run, by default on the streams of the process. */

import { checkOptions } from '../util/shapes/check-options.ts';
import { OPTION_SHAPES } from '../util/shapes/option-shapes.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import { adHocReporter as adHoc } from './ad-hoc.ts';
import { driftReporter as drift } from './drift.ts';
import { jsonReporter as json } from './json.ts';
import { liveReporter as live } from './live/reporter.ts';
import type { Reporter, ReporterOptions } from './options.ts';
import { plainReporter as plain } from './plain.ts';
import { canRedraw, hasColour } from './reporter.ts';
import { forTerminal } from './text/printable.ts';

export { junitReport } from './junit.ts';
export type { Reporter, ReporterOptions };

type Given = WithUndefined<Partial<ReporterOptions>>;

/** Shows live progress in a terminal. On other streams it is {@link plainReporter}. */
export function liveReporter(options: Given = {}): Reporter {
  return started(options, (all) => forTerminal(canRedraw(all) ? live(all) : plain(all)));
}

/** Prints plain lines, suitable for log files. */
export function plainReporter(options: Given = {}): Reporter {
  return started(options, (all) => forTerminal(plain(all)));
}

/** Prints one line of JSON for each event. */
export function jsonReporter(options: Given = {}): Reporter {
  return started(options, json);
}

/** Prints the drift of each host, like `ts-play drift`. */
export function driftReporter(options: Given = {}): Reporter {
  return started(options, (all) => forTerminal(drift(all)));
}

/** Prints the output of each host, like `ts-play exec`. */
export function adHocReporter(options: Given = {}): Reporter {
  return started(options, (all) => forTerminal(adHoc(all, false)));
}

/** The reporter starts with the first event, so a run that is refused leaves no listener on the streams. */
function started(options: Given, create: (all: ReporterOptions) => Reporter): Reporter {
  checkOptions(options, 'a reporter', { fields: OPTION_SHAPES.ReporterOptions.fields });
  const {
    stdout = process.stdout,
    stderr = process.stderr,
    verbosity = 0,
    diff = false,
    colour = hasColour(stdout),
  } = options;
  let reporter: Reporter | undefined;
  return {
    onEvent(event) {
      reporter ??= create({
        ...(options as Partial<ReporterOptions>),
        stdout,
        stderr,
        verbosity,
        diff,
        colour,
      });
      reporter.onEvent(event);
    },
    end: async () => reporter?.end(),
  };
}
