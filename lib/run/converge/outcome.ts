import type { Basis, Status, TaskReview } from '../../model/results/events.ts';
import type { Change } from '../../model/task.ts';
import type { Place, PlayError } from '../../util/errors.ts';
import type { Reply } from '../../util/shell/reply.ts';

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
  readonly review?: TaskReview;
  /** What its last script has answered, with secrets. Missing if none ran. */
  readonly reply?: Reply | undefined;
}

export type TaskOutcome = Outcome & { readonly durationMs: number };

export const OK: Outcome = { status: 'ok', changes: [] };

/** The reason of a task that the tags do not select. */
export const EXCLUDED = 'excluded by --tags or --skip-tags';

export function skipped(reason: string): Outcome {
  return { status: 'skipped', changes: [], reason };
}

export function unknown(reason: string): Outcome {
  return { status: 'unknown', changes: [], reason };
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
