// Each task gets one result. The runs of a handler are combined, except in blocks and around failures, where their order matters.
import { hasFailed, type TaskOutcome } from './outcome.ts';
import type { Entry, TaskList } from './task-list.ts';

/** @param as with `interim`, a later run of the handler gets its own result @returns false if the task failed */
export function report(
  entry: Entry,
  outcome: TaskOutcome,
  list: TaskList,
  as: Entry['reported'] = 'final',
): boolean {
  const whole = combined(entry.held, outcome);
  entry.held = undefined;
  if (hasFailed(outcome)) reportHeld(list);
  const hasRun = whole.status !== 'ok' && whole.status !== 'skipped';
  if (hasRun || entry.reported !== 'interim') entry.progress.done(whole);
  if (entry.reported !== 'final') entry.reported = as;
  return !hasFailed(outcome);
}

/** Keeps the result of a handler for later, because it may have to run again. */
export function hold(entry: Entry, outcome: TaskOutcome): void {
  entry.held = combined(entry.held, outcome);
  entry.progress.applied();
}

/** Reports the held results. Must be called even if the step ends with an error. */
export function reportHeld(list: TaskList): void {
  for (const entry of list.entries)
    if (entry.held) report(entry, { ...entry.held, durationMs: 0 }, list, 'interim');
}

function combined(first: TaskOutcome | undefined, second: TaskOutcome): TaskOutcome {
  if (first === undefined) return second;
  return { ...(hasFailed(second) ? second : first), durationMs: first.durationMs + second.durationMs };
}
