import type { Change } from '../../model/task.ts';

/** More are only counted. */
export const MOST_NAMED = 25;

/** One change for each thing that a task removes on its way. @param what as in `line` @param count of all, if only the first are given */
export function losses(what: string, names: readonly string[], count = names.length): readonly Change[] {
  const more = count - MOST_NAMED;
  return [...names.slice(0, MOST_NAMED), ...(more > 0 ? [`and ${more} more`] : [])].map((from) => ({
    what,
    from,
    to: 'removed',
  }));
}
