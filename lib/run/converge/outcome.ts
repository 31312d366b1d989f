import type { Receipt } from '../../host/lease/receipt.ts';
import type { Reply } from '../../model/fact.ts';
import type { Basis, Status, TaskRef } from '../../model/results/events.ts';
import type { Apply, Change, Task } from '../../model/task.ts';
import type { Place, PlayError } from '../../util/errors.ts';

/** The result of one task. */
export interface Outcome {
  readonly status: Status;
  readonly changes: readonly Change[];
  readonly error?: PlayError;
  /** The line of a failed task that another program has run. */
  readonly builtAt?: Place | undefined;
  readonly reason?: string;
  /** In check mode: the earlier tasks whose unpredicted effects may change this result. */
  readonly dependsOn?: readonly string[];
  readonly basis?: Basis | undefined;
  /** What its last script has answered, with secrets. Missing if none ran. */
  readonly reply?: Reply | undefined;
}

export type TaskOutcome = Outcome & { readonly durationMs: number };

export const OK: Outcome = { status: 'ok', changes: [] };

export function skipped(reason: string): Outcome {
  return { status: 'skipped', changes: [], reason };
}

/** The reason of a task with `standsForUnlisted`. Saved plans are recognized by this text. */
export const UNLISTED = 'they depend on a service that is not set up yet';

export function unknown(reason: string): Outcome {
  return { status: 'unknown', changes: [], reason };
}

/** Runs a selected task by calling `work`, or gives its outcome without that. */
export type AroundTask = (task: Task, work: () => Promise<Outcome>) => Promise<Outcome>;

/** A step on one host. */
export interface StepPlace extends Pick<TaskRef, 'play' | 'role' | 'host'> {
  /** Differs between steps that run side by side. */
  readonly branch: string;
}

/** What an executor does around a step on one host. */
export interface AroundStep {
  readonly task: AroundTask;
  /** Ends the tasks that wait, with its reason. Running changes continue. */
  readonly endsWaits?: AbortSignal | undefined;
  /** Whether an earlier attempt has finished the whole step, and the results for `withResult` are lost. */
  readonly isOver?: boolean | undefined;
  /** Called before the change of a task is sent. */
  applying?(task: Task, apply?: Apply): void;
  /** Returns the receipt for the next script of a task that must not run twice. */
  receiptOf?(task: Task): Receipt | undefined;
  /** Called for a task whose change may be sent before its turn, in a change sequence. */
  joining?(task: Task): void;
  /** Called when the step has ended. @param isOk false if a task has failed the host */
  ended?(isOk: boolean): void;
}

/** Whether the next task must not run. A `rescued` task has failed, too: the `rescue` of its block comes next. */
export function hasFailed({ status }: Pick<TaskOutcome, 'status'>): boolean {
  return status === 'failed' || status === 'rescued';
}

/** A change in a few words: `mode 0644 → 0600`. */
export function describeChange({ what, from, to }: Change): string {
  if (from !== undefined && to !== undefined) return `${what} ${from} → ${to}`;
  return [what, to ?? from].filter((part) => part !== undefined).join(' ');
}
