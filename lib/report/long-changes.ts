import type { PlayState } from './state.ts';
import { describeRef } from './text/describe.ts';
import { elapsed } from './text/text.ts';

/** Changes that take longer are mentioned, again and again, so that nobody takes a long build for a hanging one. */
export const LONG_MS = 30_000;
/** The most of them in one go. */
const MAX_LONG = 5;

/** A line for each change that is taking long, the oldest first. */
export function longChanges(plays: readonly PlayState[], now: number): readonly string[] {
  const found = plays
    .flatMap(({ hosts }) => [...hosts.values()])
    .flatMap(({ applying }) => [...applying.values()])
    .filter(({ since }) => now - since >= LONG_MS)
    .sort((a, b) => a.since - b.since);
  return linesOf(
    'still running',
    found.map(({ ref, since }) => [describeRef(ref), since]),
    now,
  );
}

/** A line for each slow query. @param queries the start time of each query, by its description */
export function longQueries(queries: ReadonlyMap<string, number>, now: number): readonly string[] {
  return linesOf('waiting for', [...queries], now);
}

function linesOf(
  label: string,
  all: readonly (readonly [text: string, since: number])[],
  now: number,
): readonly string[] {
  const lines = all.slice(0, MAX_LONG).map(([text, since]) => `${label}: ${text} (${elapsed(now - since)})`);
  const more = all.length - lines.length;
  return more > 0 ? [...lines, `${label}: ${more} more`] : lines;
}
