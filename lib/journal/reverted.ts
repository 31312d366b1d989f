import type { RunEvent } from '../model/results/events.ts';

/** The result of a task that has changed its host. */
export type Changed = Pick<Extract<RunEvent, { type: 'task' }>, 'play' | 'stateId' | 'changes'>;

/**
 * The plays whose states a play with `always` has changed to something else. The list is incomplete if one of its changes
 * matches no earlier change, as for an action.
 */
export function revertedBy(
  cleanup: string,
  all: readonly Changed[],
): { plays: string[]; isComplete: boolean } {
  const earlier = all.slice(
    0,
    all.findIndex(({ play }) => play === cleanup),
  );
  const found = { plays: [] as string[], isComplete: true };
  for (const { stateId, changes } of all.filter(({ play }) => play === cleanup)) {
    const last = stateId && earlier.findLast((each) => each.stateId === stateId);
    if (!last) found.isComplete = false;
    else if (
      !changes.every(
        ({ what, to }) => to && last.changes.some((each) => each.what === what && each.to === to),
      )
    )
      found.plays.push(last.play);
  }
  return found;
}
