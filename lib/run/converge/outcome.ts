import type { Basis, Status } from '../../model/results/events.ts';
import type { Change, Task } from '../../model/task.ts';
import type { PlayError } from '../../util/errors.ts';

/** The result of one task. */
export interface TaskOutcome {
  readonly status: Status;
  readonly changes: readonly Change[];
  readonly error?: PlayError;
  readonly reason?: string;
  readonly basis?: Basis;
  readonly durationMs: number;
}

/** Runs a selected task by calling `work`, or gives its outcome without that. */
export type AroundTask = (
  task: Task,
  work: () => Promise<Omit<TaskOutcome, 'durationMs'>>,
) => Promise<Omit<TaskOutcome, 'durationMs'>>;

/** Whether the next task must not run. A `rescued` task has failed, too: the `rescue` of its block comes next. */
export function hasFailed({ status }: Pick<TaskOutcome, 'status'>): boolean {
  return status === 'failed' || status === 'rescued';
}

/** A change in a few words: `mode 0644 → 0600`. */
export function describeChange({ what, from, to }: Change): string {
  if (from !== undefined && to !== undefined) return `${what} ${from} → ${to}`;
  return [what, to ?? from].filter((part) => part !== undefined).join(' ');
}
