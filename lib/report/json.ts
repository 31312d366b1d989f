import type { Reporter, ReporterOptions } from './options.ts';
import { Sink } from './stream/sink.ts';
import { printable } from './text/printable.ts';

/** Writes each event as one line of JSON, unchanged; the recap is the last line. */
export function jsonReporter({ stdout }: Pick<ReporterOptions, 'stdout'>): Reporter {
  const sink = new Sink(stdout);
  return {
    onEvent(event) {
      // Converged tasks come by the hundred. One system call writes all that come without a wait between them.
      if (stdout.writableCorked === 0) {
        stdout.cork();
        process.nextTick(() => stdout.uncork());
      }
      sink.line(printable(JSON.stringify(event)));
    },
    end: () => sink.end(),
  };
}
