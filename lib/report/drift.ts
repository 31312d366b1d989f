import {
  type EventError,
  isRecordsUpdate,
  isUnchecked,
  NOT_CHECKED,
  type RunEvent,
} from '../model/results/events.ts';
import { EXIT } from '../model/results/exit-code.ts';
import { FollowUps } from './follow-ups.ts';
import type { Reporter, ReporterOptions } from './options.ts';
import {
  countTroubled,
  countUnknown,
  type RecapEvent,
  shownDiff,
  type TaskEvent,
  taskError,
} from './state.ts';
import { Sink } from './stream/sink.ts';
import { WaitingLine } from './stream/waiting-line.ts';
import { AlikeErrors } from './text/alike.ts';
import { describeError, describeOwnChanges, labelOf } from './text/describe.ts';
import { ShownDiffs } from './text/diff.ts';
import { columnsOf } from './text/fold.ts';
import { FEW_HOSTS, hostList } from './text/host-list.ts';
import { type Paint, painter } from './text/paint.ts';
import { duration, oneLine, plural, warningText } from './text/text.ts';

type Line = string | { readonly diff: string };

/** How much of the playbook a run has checked. */
interface Coverage {
  /** The number of tasks whose state is not known. */
  unchecked: number;
  /** The hosts on which a role or a task has begun. */
  readonly begun: Set<string>;
  hasFailedGate: boolean;
}

/** Lists what differs on each host when the run has ended. Warnings, and errors that belong to no host, go to stderr. */
export function driftReporter(options: ReporterOptions): Reporter {
  const stdout = new Sink(options.stdout, columnsOf(options.stdout));
  const stderr = new Sink(options.stderr);
  const paint = painter(options.colour);
  const hosts = new Map<string, Line[]>();
  const waiting = new WaitingLine(options.stderr, options.clock);
  const alike = new AlikeErrors();
  const followUps = new FollowUps();
  const coverage: Coverage = { unchecked: 0, begun: new Set(), hasFailedGate: false };
  const add = (host: string, lines: readonly Line[]) => {
    hosts.set(host, [...(hosts.get(host) ?? []), ...lines]);
  };
  const say = (lines: readonly string[]) => {
    waiting.clear();
    for (const line of lines) stderr.line(line);
  };
  return {
    onEvent(event) {
      waiting.take(event);
      // In the order of the inventory.
      if (event.type === 'run') for (const host of event.plays.flatMap((play) => play.hosts)) add(host, []);
      if (
        event.type === 'task' &&
        !isRecordsUpdate(event) &&
        (options.verbosity > 0 || !followUps.hold(event))
      )
        add(event.host, taskLines(event, options, paint));
      trackCoverage(event, coverage);
      if (event.type === 'unreachable')
        add(event.host, errorLines('unreachable', alike.add(event.host, event.error).shown, paint));
      if (event.type === 'host-failed') add(event.host, errorLines('failed', event.error, paint));
      if (event.type === 'gate' && event.reasons.length > 0)
        say([
          `${paint('red', 'gate')} ${event.gate} of play ${event.play} does not hold`,
          ...event.reasons.map((reason) => `  ${oneLine(reason)}`),
        ]);
      if (event.type === 'warning') say([`${paint('yellow', 'warning:')} ${warningText(event)}`]);
      if (event.type !== 'recap') return;
      waiting.clear();
      const { pending, recap } = followUps.settle(event);
      for (const task of pending) add(task.host, taskLines(task, options, paint));
      for (const line of listed(hosts, paint)) stdout.line(line);
      stdout.line(closingLine(recap, coverage, paint));
    },
    async end() {
      waiting.end();
      await stdout.end();
      await stderr.end();
    },
  };
}

function trackCoverage(event: RunEvent, coverage: Coverage): void {
  if (event.type === 'task' && isUnchecked(event)) coverage.unchecked += 1;
  if (event.type === 'role' || event.type === 'task') coverage.begun.add(event.host);
  if (event.type === 'gate' && event.reasons.length > 0) coverage.hasFailedGate = true;
}

/** The lines of each host. Of many hosts, those with equal lines share them. */
function listed(hosts: ReadonlyMap<string, readonly Line[]>, paint: Paint): readonly string[] {
  const diffs = new ShownDiffs();
  const groups = Map.groupBy(hosts.keys(), (host) =>
    hosts.size > FEW_HOSTS ? JSON.stringify(hosts.get(host)) : host,
  );
  return [...groups.values()].flatMap((names) => {
    const [first = ''] = names;
    const lines = (hosts.get(first) ?? []).map((line) =>
      typeof line === 'string' ? line : diffs.show(first, line.diff, paint),
    );
    return lines.length === 0 ? [] : [paint('bold', hostList(names, Number.POSITIVE_INFINITY)), ...lines];
  });
}

/** Explains why the state of a task is not known, although its host has not failed. */
function whyUnchecked(event: TaskEvent): string | undefined {
  if (event.status === 'ignored' || event.status === 'rescued') return NOT_CHECKED + taskError(event).what;
  return event.reason?.startsWith(NOT_CHECKED) ? event.reason : undefined;
}

function taskLines(event: TaskEvent, { diff, verbosity }: ReporterOptions, paint: Paint): readonly Line[] {
  const title = labelOf(event);
  const unchecked = whyUnchecked(event);
  if (unchecked) return [`  ${paint('magenta', title)}: ${oneLine(unchecked)}`];
  const details = diff && shownDiff(event) ? [{ diff: shownDiff(event) }] : [];
  switch (event.status) {
    case 'failed':
      return errorLines(title, taskError(event), paint);
    case 'would change': {
      const changes = `  ${paint('yellow', title)}: ${describeOwnChanges(event, verbosity) || 'differs'}`;
      return [changes, ...details];
    }
    case 'unknown':
      return [`  ${paint('magenta', title)}: unknown: ${oneLine(event.reason ?? '')}`, ...details];
    default:
      return verbosity > 0 ? [`  ${title}: ${event.status}`] : [];
  }
}

function errorLines(title: string, error: EventError, paint: Paint): readonly string[] {
  return [
    `  ${paint('red', title)}: ${oneLine(error.what)}`,
    ...describeError(error, paint).map((line) => `  ${line}`),
  ];
}

/** `3 hosts, 1 with drift, 1 unreachable, 0.8 s`. */
function closingLine({ hosts, durationMs, exitCode }: RecapEvent, coverage: Coverage, paint: Paint): string {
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
    duration(durationMs),
  ]
    .filter(Boolean)
    .join(', ');
}
