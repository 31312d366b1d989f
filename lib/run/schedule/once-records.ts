import type { ScriptResult } from '../../model/task.ts';
import type { PlannedPlay } from '../prepare/plan.ts';
import type { PlannedStep } from '../prepare/steps/planned-step.ts';

/** The part of the records that an executor stores. */
export interface StoredOnce {
  /** By the key of a step: the host that has begun it with its tasks with `once`. */
  readonly hosts: Record<string, string>;
  /** By the key of a task or step: whether it has succeeded. */
  readonly results: Record<string, boolean>;
}

/** Where the tasks with `once` of a run have run, and how they have ended. */
export interface OnceRecords extends StoredOnce {
  /** By the key of a task that has ended: its shared result, if it has one. It may be secret, so an executor does not store it. */
  readonly shared: Map<string, ScriptResult | undefined>;
}

/** The records of a run. They are written to `stored`. */
export function onceRecords(stored: StoredOnce = { hosts: {}, results: {} }): OnceRecords {
  return { ...stored, shared: new Map() };
}

/** Identifies a step in all processes of a run. */
export function stepKey({ planned, owner, index }: PlannedStep, plays: readonly PlannedPlay[]): string {
  return [plays.indexOf(planned), planned.roles.findIndex(({ vars }) => vars === owner), index].join();
}
