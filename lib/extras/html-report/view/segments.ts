import type { Item } from '../../../report/record/item.ts';
import { type PageStatus, STATUSES } from '../../../report/record/page-data.ts';

/** A bar of a timeline, in parts of the run's duration from 0 to 1. */
export interface Segment {
  readonly from: number;
  readonly to: number;
  readonly status: PageStatus;
}

/** A row has at most this many bars, however many tasks it has. */
const CELLS = 250;

/** When the items ran. Where several fall together, the worst status counts. */
export function segmentsOf(items: readonly Item[], durationMs: number): readonly Segment[] {
  const cells = new Map<number, number>();
  const cellAt = (ms: number) => Math.min(CELLS - 1, Math.floor((ms / Math.max(1, durationMs)) * CELLS));
  for (const { start, duration, status } of items) {
    const rank = STATUSES.indexOf(status);
    for (let cell = cellAt(start); cell <= cellAt(start + duration); cell += 1)
      cells.set(cell, Math.min(rank, cells.get(cell) ?? rank));
  }
  const segments: Segment[] = [];
  for (const [cell, rank] of [...cells].sort(([one], [other]) => one - other)) {
    const status = STATUSES[rank] ?? 'ok';
    const last = segments.at(-1);
    const isNext = last?.status === status && Math.round(last.to * CELLS) === cell;
    if (isNext) segments.pop();
    segments.push({ from: isNext ? last.from : cell / CELLS, to: (cell + 1) / CELLS, status });
  }
  return segments;
}

/** Round times for the axis, at most `most`, in milliseconds. */
export function ticksOf(durationMs: number, most: number): readonly number[] {
  const steps = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21_600, 86_400];
  const fits = (ms: number) => durationMs / ms <= most;
  const step = [100, 200, 500, ...steps.map((seconds) => seconds * 1000)].find(fits) ?? durationMs;
  const ticks: number[] = [];
  for (let at = 0; at < durationMs; at += step) ticks.push(at);
  return ticks;
}
