import type { HostRecap } from '../model/results/events.ts';
import { EXIT } from '../model/results/exit-code.ts';
import { countTroubled, type FirstError, type RecapEvent } from './state.ts';
import { groupErrors } from './text/alike.ts';
import { describeRef } from './text/describe.ts';
import type { Paint, Style } from './text/paint.ts';
import { duration, oneLine, plural, shorten } from './text/text.ts';

/** Characters for an error that is repeated in the recap; the full error was printed before. */
const MAX_ERROR = 100;
/** If more hosts than this have the same error, or could not be reached, they share a line. */
const MAX_ALIKE = 10;

interface Column {
  readonly key: keyof HostRecap;
  readonly title: string;
  readonly style?: Style;
}

/** These columns are shown only if a host has a value in them. */
const RARE: readonly Column[] = [
  { key: 'ignored', title: 'ignored', style: 'magenta' },
  { key: 'rescued', title: 'rescued', style: 'magenta' },
];

/** What a recap needs in addition to its event. */
export interface RecapContext {
  readonly check: boolean;
  readonly firstErrors: ReadonlyMap<string, FirstError>;
  readonly paint: Paint;
}

/** The table, a blank line, and the closing lines: totals, first errors of failed hosts, interrupted tasks. */
export function recapText(recap: RecapEvent, context: RecapContext): string {
  const closing = closingLines(recap, context).join('\n');
  const table = recapTable(withoutLost(recap.hosts), context.check, context.paint);
  return table === '' ? closing : `${table}\n\n${closing}`;
}

/** Leaves out the hosts that were never reached if there are many. The closing lines contain them. */
function withoutLost(hosts: RecapEvent['hosts']): RecapEvent['hosts'] {
  const reached = Object.entries(hosts).filter(
    ([, { unreachable, roundTrips }]) => unreachable === 0 || roundTrips > 0,
  );
  return Object.keys(hosts).length - reached.length > MAX_ALIKE ? Object.fromEntries(reached) : hosts;
}

/** The counts of a host, in the order in which they are shown. */
export function recapColumns(hosts: RecapEvent['hosts'], check: boolean): readonly Column[] {
  const recaps = Object.values(hosts);
  return [
    { key: 'ok', title: 'ok', style: 'green' },
    { key: 'changed', title: check ? 'would change' : 'changed', style: 'yellow' },
    { key: 'unknown', title: 'unknown', style: 'magenta' },
    { key: 'failed', title: 'failed', style: 'red' },
    ...RARE.filter(({ key }) => recaps.some((recap) => recap[key] > 0)),
    { key: 'unreachable', title: 'unreachable', style: 'red' },
    { key: 'skipped', title: 'skipped' },
    { key: 'roundTrips', title: 'round trips' },
  ];
}

/** One line per host, columns aligned; zeros are dim when colour is on. */
export function recapTable(hosts: RecapEvent['hosts'], check: boolean, paint: Paint): string {
  const entries = Object.entries(hosts);
  if (entries.length === 0) return '';
  const columns = recapColumns(hosts, check);
  const nameWidth = Math.max('host'.length, ...entries.map(([host]) => host.length));
  const widths = new Map(
    columns.map(({ key, title }) => [
      key,
      Math.max(title.length, ...entries.map(([, recap]) => String(recap[key]).length)),
    ]),
  );
  const width = ({ key }: Column) => widths.get(key) ?? 0;
  const head = columns.map((column) => column.title.padStart(width(column)));
  const rows = entries.map(([host, recap]) => {
    const cells = columns.map((column) => {
      const cell = String(recap[column.key]).padStart(width(column));
      return paint(recap[column.key] === 0 ? 'dim' : (column.style ?? 'bold'), cell);
    });
    return [paint(nameStyle(recap), host.padEnd(nameWidth)), ...cells].join('  ');
  });
  return [paint('bold', ['host'.padEnd(nameWidth), ...head].join('  ')), ...rows].join('\n');
}

function nameStyle({ failed, unreachable, changed }: HostRecap): Style {
  if (failed > 0 || unreachable > 0) return 'red';
  return changed > 0 ? 'yellow' : 'green';
}

function closingLines(recap: RecapEvent, { check, firstErrors, paint }: RecapContext): string[] {
  const entries = Object.entries(recap.hosts);
  const sum = (key: keyof HostRecap) => entries.reduce((total, [, host]) => total + host[key], 0);
  const { failed, unreachable } = countTroubled(Object.values(recap.hosts));
  const hasProblems = failed + unreachable + firstErrors.size > 0 || recap.interrupted !== undefined;
  const parts = [
    plural(entries.length, 'host'),
    failed > 0 && paint('red', `${failed} failed`),
    unreachable > 0 && paint('red', `${unreachable} unreachable`),
    ...changeParts(sum('changed'), sum('unknown'), check, hasProblems, paint),
    ...RARE.map(({ key, title }) => sum(key) > 0 && paint('magenta', `${sum(key)} ${title}`)),
    duration(recap.durationMs),
    check && 'nothing was changed',
  ];
  const line = parts.filter((part) => part !== false).join(', ');
  const texts = new Map([...firstErrors].map(([host, error]) => [host, errorLine(error)]));
  const errors = groupErrors(texts, MAX_ALIKE).map(
    ({ hosts, text }) => `  ${paint('red', hosts)}: ${shorten(text, MAX_ERROR)}`,
  );
  return [line, ...errors, ...interruptedLines(recap, paint)];
}

function changeParts(changed: number, unknown: number, check: boolean, hasProblems: boolean, paint: Paint) {
  const word = check ? 'would change' : 'changed';
  const parts = [
    changed > 0 && paint('yellow', `${changed} ${word}`),
    unknown > 0 && paint('magenta', `${unknown} unknown`),
  ];
  if (changed + unknown > 0 || hasProblems) return parts;
  return [paint('green', check ? 'nothing would change' : 'nothing changed')];
}

function errorLine({ role, task, error }: FirstError): string {
  const place = [role, task].filter((part) => part !== undefined).map(oneLine);
  return [place.join(' | '), oneLine(error.what)].filter(Boolean).join(' — ');
}

function interruptedLines({ interrupted, exitCode }: RecapEvent, paint: Paint): string[] {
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
    ...interrupted.map((ref) => `  ${describeRef(ref)}`),
    'the next run checks unfinished tasks again',
  ];
}
