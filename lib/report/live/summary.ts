import { reportTexts, warningLines } from '../messages.ts';
import type { ReporterOptions } from '../options.ts';
import { recapText } from '../recap.ts';
import {
  countTasks,
  type HostState,
  hasFailed,
  hostTasks,
  isQuiet,
  openRole,
  type PlayState,
  type RoleState,
  shownDiff,
  type TaskEvent,
} from '../state.ts';
import { AlikeErrors, MAX_EXPLAINED } from '../text/alike.ts';
import { describeCounts, describeError, describeTask, STATUS_STYLE } from '../text/describe.ts';
import { ShownDiffs } from '../text/diff.ts';
import { FEW_HOSTS } from '../text/host-list.ts';
import { duration, indent, oneLine, plural } from '../text/text.ts';
import { linesByTask, MAX_CHANGES } from './by-task.ts';
import { type DrawContext, failureOf, roleLine, UNFINISHED } from './host-lines.ts';

interface Options extends Pick<ReporterOptions, 'verbosity' | 'diff'> {
  readonly columns?: number | undefined;
}

/** With the diffs that the summary has so far. */
interface Shown extends Options {
  readonly diffs: ShownDiffs;
}

/** The text that stays on the terminal after a run: changes and failures by play, host and role, or with many hosts by task; then the recap. */
export function summary(context: DrawContext, options: Options): string {
  const { tracker, paint } = context;
  const warnings = warningLines(tracker, paint('yellow', '⚠'));
  const shown = { ...options, diffs: new ShownDiffs() };
  const plays = tracker.plays
    .filter((play) => options.verbosity > 0 || !isEmpty(play))
    .map((play) => playLines(play, context, shown).join('\n'));
  const { recap, firstErrors, stops } = tracker;
  const reports = reportTexts(tracker, paint);
  if (tracker.isReported && options.verbosity < 1) {
    const errors = tracker.plays
      .flatMap(({ hosts }) => [...hosts.values()].filter(hasOwnError))
      .flatMap((host) => hostSummary(host, [], context, shown));
    return [errors.join('\n'), ...reports, warnings.join('\n')].filter(Boolean).join('\n\n');
  }
  const parts = [
    ...plays,
    ...reports,
    warnings.join('\n'),
    tracker.notes(options.verbosity).join('\n'),
    recap && recapText(recap, { ...options, firstErrors, stops, paint }),
  ];
  return parts.filter(Boolean).join('\n\n');
}

/** Whether a play has ended without a task or an error. */
function isEmpty({ ended, hosts }: PlayState): boolean {
  return (
    ended !== undefined &&
    [...hosts.values()].every((host) => !hasFailed(host) && hostTasks(host).length === 0)
  );
}

function playLines(play: PlayState, context: DrawContext, options: Shown): string[] {
  const { paint, now } = context;
  const name = paint('bold', oneLine(play.play));
  if (play.since === undefined) return [`${UNFINISHED} ${name}  ${paint('dim', 'not run')}`];
  const hosts = [...play.hosts.values()];
  const mark = hosts.some(hasFailed) ? paint('red', '✖') : paint('green', '✔');
  const time = paint('dim', `(${duration((play.ended ?? now) - play.since)})`);
  const lost = lostAlike(hosts);
  const isMany = hosts.length > FEW_HOSTS;
  const troubled = hosts.filter(
    (host) => !lost.has(host) && (!isMany || hasFailed(host) || !hostTasks(host).every(isQuiet)),
  );
  const rest = hosts.length - troubled.length - lost.size;
  const isByTask = isMany && options.verbosity === 0;
  const news = hosts.flatMap(hostTasks).filter((task) => !isQuiet(task));
  const lines = isByTask
    ? [
        ...linesByTask(news, hosts.length, context, options.diff),
        ...troubled.filter(hasOwnError).flatMap((host) => hostSummary(host, [], context, options)),
      ]
    : troubled.flatMap((host) => hostSummary(host, host.roles, context, options));
  return [
    `${play.ended === undefined ? UNFINISHED : mark} ${name} ${time}`,
    ...lines.map((line) => indent(line, 2)),
    ...(lost.size > 0
      ? [
          `  ${paint('red', '✖')} ${plural(lost.size, 'more host')}, ${[...lost].every(({ unreachable }) => unreachable) ? 'unreachable' : 'failed'} for the same reasons`,
        ]
      : []),
    ...(rest > 0 ? [`  ${paint('green', '✔')} ${plural(rest, 'more host')}, nothing to report`] : []),
  ];
}

/** The hosts that were never reached, or many that failed outside of a task, for a reason that the summary explains for others. The recap names them. */
function lostAlike(hosts: readonly HostState[]): ReadonlySet<HostState> {
  const alike = new AlikeErrors();
  const lost = hosts.filter(
    (host) =>
      (host.unreachable && host.roles.length === 0) || (hosts.length > FEW_HOSTS && hasOwnError(host)),
  );
  return new Set(lost.filter(({ host, error }) => error && alike.add(host, error).count > MAX_EXPLAINED));
}

/** Whether the host has left the play for another reason than a failed task. */
function hasOwnError(host: HostState): boolean {
  return host.error !== undefined && !hostTasks(host).some(({ status }) => status === 'failed');
}

function hostSummary(
  host: HostState,
  roles: readonly RoleState[],
  context: DrawContext,
  options: Shown,
): string[] {
  const { paint } = context;
  const failed = hasFailed(host);
  const done = openRole(host) ? UNFINISHED : paint('green', '✔');
  const mark = failed ? paint('red', '✖') : done;
  const counts = describeCounts(countTasks(hostTasks(host)), false, paint);
  const lines = [`${mark} ${failed ? paint('red', host.host) : host.host}: ${counts}`];
  for (const role of roles) {
    lines.push(...roleSummary(role, context, options).map((line) => indent(line, 2)));
  }
  if (!hasOwnError(host)) return lines;
  const { place, error } = failureOf(host);
  const errorLines = [`${paint('red', `${place}:`)} ${oneLine(error.what)}`, ...describeError(error, paint)];
  return [...lines, ...errorLines.map((line) => indent(line, 2))];
}

/** Empty for a role without changes or failures: the host's counts include it. */
function roleSummary(role: RoleState, context: DrawContext, options: Shown): string[] {
  const news = role.tasks.filter((task) => !isQuiet(task));
  const all = options.verbosity > 0;
  if (news.length === 0 && role.ended?.ok === true && !all) return [];
  const shown = all ? role.tasks : news;
  const changes = shown.filter(({ error }) => error === undefined);
  const kept = all ? changes : changes.slice(0, MAX_CHANGES);
  const more = changes.length - kept.length;
  const lines = shown
    .filter((task) => !changes.includes(task) || kept.includes(task))
    .flatMap((task) => taskLines(task, context, options));
  if (more > 0) lines.push(context.paint('dim', `… and ${more} more (-v lists all)`));
  return [roleLine(role, context), ...lines.map((line) => indent(line, 2))];
}

function taskLines(task: TaskEvent, { paint }: DrawContext, { diff, diffs, verbosity }: Shown): string[] {
  const word = paint(STATUS_STYLE[task.status], `${task.status}:`);
  return [
    `${word} ${describeTask(task, verbosity)}`,
    ...(task.error ? describeError(task.error, paint) : []),
    ...(diff && shownDiff(task) ? [diffs.show(task.host, shownDiff(task), paint)] : []),
  ];
}
