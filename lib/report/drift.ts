import { isRecordsUpdate, isUnchecked, NOT_CHECKED, type RunEvent } from '../model/results/events.ts';
import { EXIT } from '../model/results/exit-code.ts';
import { FollowUps } from './follow-ups.ts';
import { warningLines } from './messages.ts';
import type { Reporter, ReporterOptions } from './options.ts';
import { sectionLines } from './review/lines.ts';
import { hostSection, playSections } from './review/sections.ts';
import { changeCounts } from './review/totals.ts';
import { countTroubled, countUnknown, type RecapEvent, type TaskEvent, taskError } from './state.ts';
import { Sink } from './stream/sink.ts';
import { WaitingLine } from './stream/waiting-line.ts';
import { columnsOf } from './text/fold.ts';
import { type Paint, painter } from './text/paint.ts';
import { duration, oneLine, plural, warningText } from './text/text.ts';
import { Tracker } from './track.ts';

/** How much of the playbook a run has checked. */
interface Coverage {
  /** The number of tasks whose state is not known. */
  unchecked: number;
  /** The hosts on which a role or a task has begun. */
  readonly begun: Set<string>;
  hasFailedGate: boolean;
}

/** Lists each difference with its hosts when the run has ended. Warnings, and gates that do not hold, go to stderr. */
export function driftReporter(options: ReporterOptions): Reporter {
  const { verbosity } = options;
  const columns = columnsOf(options.stdout);
  const stdout = new Sink(options.stdout, columns);
  const stderr = new Sink(options.stderr);
  const paint = painter(options.colour);
  const tracker = new Tracker();
  const waiting = new WaitingLine(options.stderr, options.clock);
  const followUps = new FollowUps();
  const coverage: Coverage = { unchecked: 0, begun: new Set(), hasFailedGate: false };
  const say = (lines: readonly string[]) => {
    waiting.clear();
    for (const line of lines) stderr.line(line);
  };
  const warning = paint('yellow', 'warning:');
  return {
    onEvent(event) {
      waiting.take(event);
      trackCoverage(event, coverage);
      if (event.type === 'task' && (isRecordsUpdate(event) || (verbosity === 0 && followUps.hold(event))))
        return;
      tracker.take(event.type === 'task' ? asDrift(event) : event, 0);
      if (event.type === 'gate' && event.reasons.length > 0)
        say([
          `${paint('red', 'gate')} ${event.gate} of play ${event.play} does not hold`,
          ...event.reasons.map((reason) => `  ${oneLine(reason)}`),
        ]);
      if (event.type === 'warning' && tracker.warningCounts.get(event.text) === 1)
        say([`${warning} ${warningText(event)}`]);
      if (event.type !== 'recap') return;
      say(warningLines(tracker, warning, true));
      const { pending, recap } = followUps.settle(event);
      for (const task of pending) tracker.take(asDrift(task), 0);
      // The exit code of drift does not tell whether the run has stopped early. The last line counts the unread hosts.
      tracker.recap = undefined;
      for (const section of [...playSections(tracker, verbosity), hostSection(tracker)])
        if (section.entries.length > 0)
          stdout.line(`${sectionLines(section, { ...options, paint, columns }).join('\n')}\n`);
      stdout.line(closingLine(recap, coverage, changeCounts(tracker, verbosity, paint), paint));
    },
    async end() {
      waiting.end();
      await stdout.end();
      await stderr.end();
    },
  };
}

/** Any difference is drift, even if a run would list it only with `-v`. A failure that the play tolerates leaves a task unchecked. */
function asDrift(task: TaskEvent): TaskEvent {
  if (task.status !== 'ignored' && task.status !== 'rescued') return { ...task, auxiliary: false };
  return { ...task, status: 'skipped', error: undefined, reason: NOT_CHECKED + taskError(task).what };
}

function trackCoverage(event: RunEvent, coverage: Coverage): void {
  if (event.type === 'task' && isUnchecked(event)) coverage.unchecked += 1;
  if (event.type === 'role' || event.type === 'task') coverage.begun.add(event.host);
  if (event.type === 'gate' && event.reasons.length > 0) coverage.hasFailedGate = true;
}

/** `3 hosts, 1 with drift, 1 unreachable, 2 to change, 0.8 s`. */
function closingLine(
  { hosts, durationMs, exitCode }: RecapEvent,
  coverage: Coverage,
  changes: readonly string[],
  paint: Paint,
): string {
  const { unchecked, begun, hasFailedGate } = coverage;
  const all = Object.values(hosts);
  const drifted = all.filter(({ changed, unknown }) => changed + unknown > 0).length;
  const { failed, unreachable } = countTroubled(all);
  const unknown = countUnknown(all);
  const hasFindings = drifted + failed + unreachable > 0;
  // A preflight gate can stop the run.
  const omitted = Object.entries(hosts).filter(
    ([name, own]) => !begun.has(name) && own.failed + own.unreachable === 0,
  ).length;
  const isOnlyUnchecked = exitCode === EXIT.failed && unchecked > 0 && !hasFailedGate;
  const verdict = isOnlyUnchecked ? '0 with drift' : paint('red', 'check incomplete');
  return [
    plural(all.length, 'host'),
    drifted > 0 && paint('yellow', `${drifted} with drift`),
    unknown > 0 && paint('magenta', `${plural(unknown, 'task')} unknown`),
    failed > 0 && paint('red', `${failed} failed`),
    unreachable > 0 && paint('red', `${unreachable} unreachable`),
    // A gate, an error or an interrupt can end the run without a finding.
    (!hasFindings || hasFailedGate) && (exitCode === 0 ? paint('green', 'no drift') : verdict),
    failed + unreachable > 0 && omitted > 0 && paint('magenta', `${plural(omitted, 'host')} not checked`),
    unchecked > 0 && paint('magenta', `${plural(unchecked, 'task')} not checked`),
    ...changes,
    duration(durationMs),
  ]
    .filter(Boolean)
    .join(', ');
}
