import type { NonNegativeNumber, PositiveInteger } from '../../util/shapes/scalars.ts';
import type { Reply } from '../../util/shell/reply.ts';

/** How often to try a task. */
export interface Retry {
  /** The maximum number of attempts, including the first one. */
  readonly attempts: PositiveInteger;
  /** Seconds between two attempts. Default 0. */
  readonly delay?: NonNegativeNumber;
  /**
   * For a change whose script succeeds too early, such as an action that only prints the progress: checks its output, and
   * returns true, or the reason to try again. Not called if the task had nothing to change.
   */
  readonly until?: (reply: Reply) => true | string;
}
