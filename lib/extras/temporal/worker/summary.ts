import type { RunError } from '../../../run/result.ts';

/** The result of the activity `runPlaybook`. Temporal stores it, so it has no secrets and no diffs. */
export interface PlaybookSummary {
  /** As for the command line. */
  readonly exitCode: number;
  /** The hosts that were changed, or would be in check mode. */
  readonly changed: readonly string[];
  /** Only in check mode, and if there are any: the hosts with a task that can't be predicted. */
  readonly unknown?: readonly string[];
  readonly failed: readonly string[];
  readonly unreachable: readonly string[];
  /** Why the exit code is not 0: the first 20 errors. `why` may quote what a host has printed. */
  readonly errors?: readonly RunError[];
}
