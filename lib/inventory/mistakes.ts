import { type Place, PlayError } from '../util/errors.ts';
import { Mistakes } from '../util/mistakes.ts';

/** Combines all mistakes of a file into one error, in the order of their places. */
export function combineMistakes(found: readonly PlayError[]): PlayError {
  const mistakes = new Mistakes();
  for (const mistake of found.toSorted(byPlace)) mistakes.add(mistake);
  const { error } = mistakes;
  if (error === undefined) throw new Error('no mistakes to combine');
  return error;
}

function byPlace({ where: a }: PlayError, { where: b }: PlayError): number {
  return (a.line ?? 0) - (b.line ?? 0) || (a.column ?? 0) - (b.column ?? 0);
}

/** Adds a place to the error of code that knows none. */
export function atPlace<T>(place: Place, code: () => T): T {
  try {
    return code();
  } catch (error) {
    throw error instanceof PlayError ? error.at(place) : error;
  }
}
