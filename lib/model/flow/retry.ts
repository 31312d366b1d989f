import type { Reply } from '../fact.ts';

/** How often to try a task. */
export interface Retry {
  /** The maximum number of attempts, including the first one. */
  readonly attempts: number;
  /** Seconds between two attempts. Default 0. */
  readonly delay?: number;
  /**
   * For a change whose script succeeds too early, such as an action that only prints the progress: checks its output, and
   * returns true, or the reason to try again. Not called if the task had nothing to change.
   */
  readonly until?: (reply: Reply) => true | string;
}

/** Checks the options of a task that limit its time and its attempts. @throws Error for a value that makes no sense */
export function refuseInvalidLimits({
  retry,
  timeLimit = 1,
}: {
  readonly retry?: Retry;
  readonly timeLimit?: number;
}): void {
  if (!Number.isFinite(timeLimit) || timeLimit <= 0)
    throw new Error(`timeLimit must be a positive number of seconds, not ${timeLimit}`);
  if (retry === undefined) return;
  const { attempts, delay = 0, until } = retry;
  if (!Number.isInteger(attempts) || attempts < 1)
    throw new Error(`retry.attempts must be a positive integer, not ${attempts}`);
  if (!Number.isFinite(delay) || delay < 0)
    throw new Error(`retry.delay must be a number of seconds, not ${delay}`);
  if (until !== undefined && typeof until !== 'function') throw new Error('retry.until must be a function');
}
