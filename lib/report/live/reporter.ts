import type { RunEvent } from '../../model/results/events.ts';
import { eventClock } from '../../util/event-clock.ts';
import type { Reporter, ReporterOptions } from '../options.ts';
import { dryRunText } from '../review/dry-run.ts';
import { hasFailed } from '../state.ts';
import { Sink } from '../stream/sink.ts';
import { columnsOf, fold } from '../text/fold.ts';
import { painter } from '../text/paint.ts';
import { Tracker } from '../track.ts';
import { Conditions } from './conditions.ts';
import { frame, noticeLines } from './frame.ts';
import { activity } from './host-lines.ts';
import { drawUntilEnd } from './listr.ts';
import { summary } from './summary.ts';

/** Redraws plays and hosts while they run, then replaces the drawing with a summary that stays. */
export function liveReporter(options: ReporterOptions): Reporter {
  const { stdout, stderr } = options;
  const clock = options.clock ?? eventClock;
  const paint = painter(options.colour);
  const sink = new Sink(stdout);
  const tracker = new Tracker();
  const conditions = new Conditions();
  let drawing: Promise<void> | undefined;
  const context = () => ({ tracker, paint, now: clock(), expected: options.expected });

  function start(): Promise<void> {
    return drawUntilEnd({
      stdout,
      stderr,
      paint,
      plays: [...tracker.plays],
      frame() {
        const footer = noticeLines(context(), stdout.columns || 80);
        // One line less for the cursor below the frame, and one for the shell's line above it.
        return { plays: frame(context(), Math.max(3, (stdout.rows ?? 24) - 2 - footer.length)), footer };
      },
      isIdle: (host) => ['idle', 'waiting'].includes(activity(host, tracker)),
      over: conditions.until(() => false),
      started: (play) => conditions.until(() => play.since !== undefined),
      failed: async (play, host) => {
        await conditions.until(() => hasFailed(host) || play.ended !== undefined);
        return hasFailed(host);
      },
    });
  }

  return {
    onEvent(event: RunEvent) {
      tracker.take(event, clock());
      if (event.type === 'run' && tracker.plays.length > 0) drawing ??= start();
      conditions.check();
    },
    async end() {
      conditions.end();
      const [drawn] = await Promise.allSettled([drawing]);
      const columns = columnsOf(stdout);
      const text = tracker.check
        ? dryRunText(tracker, { ...options, paint, columns })
        : fold(summary(context(), { ...options, columns }), columns);
      if (text !== '') sink.line(text);
      await sink.end();
      if (drawn.status === 'rejected') throw drawn.reason;
    },
  };
}
