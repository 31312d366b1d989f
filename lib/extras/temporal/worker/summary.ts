import type { ResultSummary } from '../../../run/summary.ts';

/** The result of the activity `runPlaybook`. Temporal stores it, so it has no secrets and no diffs. An error's `why` may quote a host's output. */
export interface PlaybookSummary extends Partial<ResultSummary> {
  /** As for the command line. */
  readonly exitCode: number;
  /** The hosts that were changed, or would be in check mode. */
  readonly changed: readonly string[];
  /** Only in check mode, and if there are any: the hosts with a task that can't be predicted. */
  readonly unknown?: readonly string[];
  readonly failed: readonly string[];
  readonly unreachable: readonly string[];
}
