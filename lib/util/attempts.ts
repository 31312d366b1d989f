import { setTimeout as sleep } from 'node:timers/promises';
import { orAborted } from './abort.ts';

/** When to retry or poll. Times are in seconds. */
interface Schedule {
  /** The pause between two attempts. A function gets the number of attempts so far. */
  readonly pause: number | ((count: number) => number);
  /** The maximum number of attempts. */
  readonly limit?: number;
  /** The first attempt that ends after this time is the last one. */
  readonly within?: number;
  /** Also pause before the first attempt. */
  readonly pausesFirst?: boolean;
  /** An abort ends the pause, and the loop throws its reason. */
  readonly signals?: readonly (AbortSignal | undefined)[];
}

/** Yields the number of each attempt, from 1. Leave the `for await` loop on success; it ends by itself when the schedule does. */
export async function* attempts(schedule: Schedule): AsyncGenerator<number> {
  const { pause, limit = Infinity, within = Infinity, pausesFirst, signals = [] } = schedule;
  const deadline = performance.now() + within * 1000;
  let count = 0;
  do {
    if (count > 0 || pausesFirst) await delay(typeof pause === 'number' ? pause : pause(count), signals);
    count += 1;
    yield count;
  } while (count < limit && performance.now() < deadline);
}

async function delay(seconds: number, signals: readonly (AbortSignal | undefined)[]): Promise<void> {
  const timer = new AbortController();
  try {
    await orAborted(sleep(seconds * 1000, undefined, { signal: timer.signal }), ...signals);
  } finally {
    // The timer would keep the process alive.
    timer.abort();
  }
}
