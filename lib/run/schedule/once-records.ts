import type { PlannedPlay } from '../prepare/plan.ts';
import type { PlannedStep } from '../prepare/steps/planned-step.ts';

/** Where the tasks with `once` of a run have run, and how they have ended. An executor stores it. */
export interface OnceRecords {
  /** By the key of a step: the host that has begun it with its tasks with `once`. */
  readonly hosts: Record<string, string>;
  /** By the key of a task or step: whether it has succeeded. */
  readonly results: Record<string, boolean>;
}

/** The records of a run. They are written to `stored`. */
export function onceRecords(stored: OnceRecords = { hosts: {}, results: {} }): OnceRecords {
  return { ...stored };
}

/** Identifies a step in all processes of a run. */
export function stepKey({ planned, owner, index }: PlannedStep, plays: readonly PlannedPlay[]): string {
  return [plays.indexOf(planned), planned.roles.findIndex(({ vars }) => vars === owner), index].join();
}
