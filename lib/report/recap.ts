import type { HostRecap, TaskRef } from '../model/results/events.ts';
import { EXIT } from '../model/results/exit-code.ts';
import { excerptOf } from '../model/script-failure.ts';
import { RARE, recapTable } from './recap-table.ts';
import { countTroubled, type FirstError, type RecapEvent } from './state.ts';
import { causesOf } from './text/alike.ts';
import { describeRef } from './text/describe.ts';
import { COLUMNS, fold, widthOf } from './text/fold.ts';
import { FEW_HOSTS, hostList } from './text/host-list.ts';
import type { Paint } from './text/paint.ts';
import { clean, duration, oneLine, plural, shorten } from './text/text.ts';

/** Characters for a line of an error that is repeated in the recap; the full error was printed before. */
const MAX_ERROR = 200;
/** Lines from the end of its reason. */
const WHY_LINES = 7;
/** Characters for the names of its hosts. */
const MAX_NAMES = 300;

/** What a recap needs in addition to its event. */
export interface RecapContext {
  readonly firstErrors: ReadonlyMap<string, FirstError>;
  readonly paint: Paint;
  /** The gates that did not hold. */
  readonly stops?: readonly { readonly gate: string; readonly reasons: readonly string[] }[];
  readonly columns?: number | undefined;
  /** Above 0, every host has a row, and is named with its error. */
  readonly verbosity?: number;
}

/** The table, a blank line, and the closing lines: totals, the causes of failure with their hosts, interrupted tasks. */
export function recapText(recap: RecapEvent, context: RecapContext): string {
  const { paint, columns = COLUMNS, verbosity = 0 } = context;
  const closing = closingLines(recap, context).join('\n');
  const table = recapTable(withoutLost(recap.hosts), false, paint, columns, verbosity > 0);
  return fold(table === '' ? closing : `${table}\n\n${closing}`, columns);
}

/** Leaves out the hosts that were never reached if there are many. The closing lines contain them. */
function withoutLost(hosts: RecapEvent['hosts']): RecapEvent['hosts'] {
  const reached = Object.entries(hosts).filter(
    ([, { unreachable, roundTrips }]) => unreachable === 0 || roundTrips > 0,
  );
  return Object.keys(hosts).length - reached.length > FEW_HOSTS ? Object.fromEntries(reached) : hosts;
}

function closingLines(recap: RecapEvent, context: RecapContext): string[] {
  const { firstErrors, paint, stops = [] } = context;
  const entries = Object.entries(recap.hosts);
  const sum = (key: keyof HostRecap) => entries.reduce((total, [, host]) => total + host[key], 0);
  const { failed, unreachable } = countTroubled(Object.values(recap.hosts));
  const hasProblems = failed + unreachable + firstErrors.size > 0 || recap.interrupted !== undefined;
  const parts = [
    plural(entries.length, 'host'),
    failed > 0 && paint('red', `${failed} failed`),
    unreachable > 0 && paint('red', `${unreachable} unreachable`),
    ...changeParts(sum('changed'), sum('unknown'), hasProblems, paint),
    ...RARE.map(({ key, title }) => sum(key) > 0 && paint('magenta', `${sum(key)} ${title}`)),
    duration(recap.durationMs),
  ];
  const line = parts.filter((part) => part !== false).join(', ');
  const gates = stops.flatMap(({ gate, reasons }) => [
    `  ${paint('red', 'gate')} "${oneLine(gate)}" does not hold`,
    ...whyLines(reasons.map((reason) => reason.replace(/\n.*/s, '')).join('\n')),
  ]);
  return [line, ...causeLines(context), ...gates, ...interruptedLines(recap, paint)];
}

function changeParts(changed: number, unknown: number, hasProblems: boolean, paint: Paint) {
  const parts = [
    changed > 0 && paint('yellow', `${changed} changed`),
    unknown > 0 && paint('magenta', `${unknown} unknown`),
  ];
  if (changed + unknown > 0 || hasProblems) return parts;
  return [paint('green', 'nothing changed')];
}

function causeLines({ firstErrors, paint, columns = COLUMNS, verbosity = 0 }: RecapContext): string[] {
  const failures = [...firstErrors].map(([host, { role, task, error }]) => ({
    host,
    place: [role, task]
      .filter((part) => part !== undefined)
      .map(oneLine)
      .join(' | '),
    error,
  }));
  return causesOf(failures).flatMap(({ hosts, place, error }) => {
    const who = `  ${paint('red', hostList(hosts, verbosity > 0 ? Number.POSITIVE_INFINITY : MAX_NAMES))}:`;
    const what = shorten([place, oneLine(error.what)].filter(Boolean).join(' — '), MAX_ERROR);
    const line = `${who} ${what}`;
    return [...(widthOf(line) <= columns ? [line] : [who, `    ${what}`]), ...whyLines(error.why)];
  });
}

/** The indentation stays, because a caret may point into the previous line. */
function whyLines(why = ''): string[] {
  const lines = excerptOf(clean(why), WHY_LINES)
    .split('\n')
    .filter((line) => line.trim() !== '');
  return lines.map(
    (line, index) => `    ${index === 0 ? 'why: ' : '     '}${shorten(line.trimEnd(), MAX_ERROR)}`,
  );
}

export function interruptedLines({ interrupted, exitCode }: RecapEvent, paint: Paint): string[] {
  if (interrupted === undefined) return [];
  const how =
    exitCode === EXIT.aborted
      ? 'interrupted'
      : exitCode === EXIT.input || exitCode === EXIT.unexpected
        ? 'stopped by an error'
        : undefined;
  if (interrupted.length === 0) return [paint('yellow', `${how ?? 'interrupted'}; no task was running`)];
  // A lost host also interrupts its running tasks.
  return [
    paint(
      'yellow',
      how === undefined ? 'running when a host was lost:' : `${how}; these tasks were running:`,
    ),
    ...(interrupted.length <= FEW_HOSTS ? interrupted : byTask(interrupted)).map(
      (ref) => `  ${describeRef(ref)}`,
    ),
    'the next run checks unfinished tasks again',
  ];
}

/** One entry for each task, with all its hosts. */
function byTask(refs: readonly TaskRef[]): readonly TaskRef[] {
  return [...Map.groupBy(refs, ({ role, task }) => `${role}\n${task}`).values()].flatMap((group) =>
    group.slice(0, 1).map((ref) => ({
      ...ref,
      host: hostList(
        group.map(({ host }) => host),
        MAX_NAMES,
      ),
    })),
  );
}
