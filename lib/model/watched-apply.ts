import type { Apply } from './task.ts';

/** A change whose script reports the states in which an interruption would leave the host. No index exports it. */
export interface WatchedApply extends Apply {
  /** The warning for a run that ends after this line of output, and before the script does. */
  readonly stateAfter?: (line: string) => string | undefined;
}
