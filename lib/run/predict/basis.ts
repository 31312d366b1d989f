import type { InventoryHost } from '../../inventory/inventory.ts';
import type { Basis } from '../../model/results/events.ts';
import type { Apply, Assessment, Task } from '../../model/task.ts';
import { orUndefined } from '../../util/or-undefined.ts';

/** Hashes what a predicted change rests on. */
export type BasisOf = (assessment: Assessment, task: Task) => Basis;

/** The key of an internal option of a run: a function that hashes the arguments of a task. */
export const INPUTS = Symbol('inputs');

/** A change that check mode predicts. */
export interface PredictedChange extends Target {
  readonly play: string;
  readonly role: string;
  readonly task: Task;
  readonly assessment: Assessment;
  /** From `basisOfChange`. */
  readonly basis: Basis;
}

/** Where a task runs, and as whom. */
export interface Target {
  readonly host: InventoryHost;
  readonly user: string | undefined;
}

/** Undefined if the change needs something that check mode did not make, such as a build. */
export function applyOf({ apply }: Assessment): Apply | undefined {
  return orUndefined(() => apply());
}
