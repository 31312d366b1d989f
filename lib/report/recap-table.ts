import type { HostRecap } from '../model/results/events.ts';
import { someOf } from '../util/text/some-of.ts';
import type { RecapEvent } from './state.ts';
import { COLUMNS } from './text/fold.ts';
import { FEW_HOSTS } from './text/host-list.ts';
import type { Paint, Style } from './text/paint.ts';

interface Column {
  readonly key: keyof HostRecap;
  readonly title: string;
  readonly style?: Style;
}

type Row = readonly (readonly [host: string, counts: HostRecap])[];

/** These columns are shown only if a host has a value in them. */
export const RARE: readonly Column[] = [
  { key: 'ignored', title: 'ignored', style: 'magenta' },
  { key: 'rescued', title: 'rescued', style: 'magenta' },
];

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

/**
 * A row for each host, or with many hosts for each result; zeros are dim when colour is on. A table that is too wide loses its
 * columns of zeros, then the round trips, and then names get lines of their own.
 * @param isFull never merge hosts
 */
export function recapTable(
  hosts: RecapEvent['hosts'],
  check: boolean,
  paint: Paint,
  width = COLUMNS,
  isFull = false,
): string {
  const entries = Object.entries(hosts);
  if (entries.length === 0) return '';
  const rows = isFull || entries.length <= FEW_HOSTS ? entries.map((entry) => [entry]) : merged(entries);
  const labels = rows.map((row) =>
    someOf(
      row.map(([host]) => host),
      1,
    ),
  );
  const all = recapColumns(hosts, check).map((column) => {
    const cells = rows.map((row) => cellOf(row, column));
    return { ...column, cells, size: longest([column.title, ...cells]) };
  });
  const used = all.filter(
    ({ key, cells }) => key === 'ok' || key === 'changed' || cells.some((cell) => cell !== '0'),
  );
  const roomBeside = (columns: typeof all) => columns.reduce((room, { size }) => room - size - 2, width);
  const wanted = longest(['host', ...labels]);
  const columns =
    [all, used].find((each) => roomBeside(each) >= wanted) ?? used.filter(({ key }) => key !== 'roundTrips');
  const nameWidth = roomBeside(columns) >= wanted ? wanted : 'host'.length;
  const lines = rows.map((row, index) => {
    const label = labels[index] ?? '';
    const rest =
      label.length > nameWidth ? `\n${' '.repeat(nameWidth)}` : ' '.repeat(nameWidth - label.length);
    const cells = columns.map(({ cells: { [index]: cell = '' }, size, style = 'bold' }) =>
      paint(cell === '0' ? 'dim' : style, cell.padStart(size)),
    );
    return [paint(nameStyle(row), label) + rest, ...cells].join('  ');
  });
  const head = ['host'.padEnd(nameWidth), ...columns.map(({ title, size }) => title.padStart(size))];
  return [paint('bold', head.join('  ')), ...lines].join('\n');
}

/** Hosts with equal counts; if these are still many rows, hosts that have the same kinds of results. */
function merged(entries: Row): readonly Row[] {
  const news = ['changed', 'unknown', 'failed', 'ignored', 'rescued', 'unreachable'] as const;
  const by = (keyOf: (counts: HostRecap) => readonly unknown[]) => [
    ...Map.groupBy(entries, ([, counts]) => keyOf(counts).join()).values(),
  ];
  const equal = by((counts) => [counts.ok, counts.skipped, ...news.map((key) => counts[key])]);
  return equal.length <= FEW_HOSTS ? equal : by((counts) => news.map((key) => counts[key] > 0));
}

/** `3`, or `3-5` if the hosts differ. */
function cellOf(row: Row, { key }: Column): string {
  const values = row.map(([, counts]) => counts[key]).sort((a, b) => a - b);
  return [...new Set([values[0], values.at(-1)])].join('-');
}

function longest(texts: readonly string[]): number {
  return texts.reduce((most, { length }) => Math.max(most, length), 0);
}

function nameStyle(row: Row): Style {
  if (row.some(([, { failed, unreachable }]) => failed + unreachable > 0)) return 'red';
  if (row.some(([, { changed }]) => changed > 0)) return 'yellow';
  return row.some(([, { unknown }]) => unknown > 0) ? 'magenta' : 'green';
}
