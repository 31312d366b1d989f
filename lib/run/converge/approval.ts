import type { Outcome } from './outcome.ts';
import { skipped } from './outcome.ts';
import type { HostStep, Proposed } from './step.ts';
import type { Entry } from './task-list.ts';

// Whether a task, or its change, may start.

/** False if the step stops because of another host. */
export function mayContinue(step: HostStep): boolean {
  const reason = step.mustFinish ? undefined : step.whyStop?.();
  step.stopReason ??= reason;
  return reason === undefined;
}

/** Asks the features about a change. @returns the outcome of the task, if it must be skipped */
export async function whyRefused(
  entry: Entry,
  proposed: Proposed,
  step: HostStep,
): Promise<Outcome | undefined> {
  if (proposed.changes.length > 0 && !mayContinue(step)) return skipped(step.stopReason ?? '');
  return (await step.hooks.approve(entry, proposed, step)) ? undefined : skipped('not confirmed');
}
