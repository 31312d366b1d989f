import type { Ledger } from './ledger.ts';
import { seconds } from './record.ts';

/** The heads of the table. */
export const COLUMNS = [
  'scenario',
  'runs',
  'confirmed',
  'lost',
  'dup',
  'unexp',
  'outage p50',
  'max',
  'delay',
  'retry',
  'fanout',
  'VIP gap',
  'holders',
  'settled after',
  'helped',
] as const;

/** The ledger as text, without the timelines. */
export function renderLedger({ rows, control, against, help }: Ledger): string {
  const table = [COLUMNS, ...rowsOf({ rows })];
  const width = (column: number) => Math.max(...table.map((row) => row[column]?.length ?? 0));
  const aligned = table.map((row) =>
    row
      .map((cell, i) => (i === 0 ? cell.padEnd(width(i)) : cell.padStart(width(i))))
      .join('  ')
      .trimEnd(),
  );
  return [
    ...aligned,
    '',
    ...control.map(
      ({ kind, confirmed, lost, outage, failed }) =>
        `${kind}: ${confirmed} confirmed, ${lost} lost, ${seconds(outage)} without a confirm: ${failed ? 'failed, as expected' : 'DID NOT FAIL'}`,
    ),
    ...help,
    '',
    ...(against.length === 0
      ? ['PROVEN: no confirmed message was lost, and the control failed as expected']
      : ['NOT PROVEN', ...against.map((text) => `  ${text}`)]),
  ].join('\n');
}

/** The cells of the table. */
export function rowsOf({ rows }: Pick<Ledger, 'rows'>): readonly (readonly string[])[] {
  return rows.map((row) => [
    row.scenario,
    String(row.runs),
    String(row.confirmed),
    String(row.lost),
    String(row.duplicated),
    String(row.unexpected),
    seconds(row.outage.p50),
    seconds(row.outage.max),
    ...[row.delay, row.retryDelay, row.fanoutDelay].map((ms = 0) => seconds(ms)),
    seconds(row.vipGap),
    holders(row.holders),
    row.settledAfter === null ? 'never' : seconds(row.settledAfter),
    String(row.helped),
  ]);
}

function holders({ most, doubleOnceSettled }: Ledger['rows'][number]['holders']): string {
  return doubleOnceSettled > 0 ? `${most} (${seconds(doubleOnceSettled)} settled)` : String(most);
}
