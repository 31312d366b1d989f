// What a run waits for before its first host is deep in loaders and in the user's code, which pass no signal along.
import type { ChildProcess } from 'node:child_process';
import { onAbort, orAborted } from './abort.ts';
import { PlayError } from './errors.ts';
import { killTree } from './kill-tree.ts';
import { perRun } from './run-scope.ts';

const ofRun = perRun((): { signal?: AbortSignal | undefined } => ({}));

/** The signal that interrupts the current run. */
export function runSignal(): AbortSignal | undefined {
  return ofRun().signal;
}

/**
 * Makes this the signal of the current run, and waits for `work` only until it aborts. So `work` must change nothing.
 * @returns undefined if the signal has ended the wait
 */
export async function unlessAborted<T>(
  signal: AbortSignal | undefined,
  work: () => Promise<T>,
): Promise<T | undefined> {
  ofRun().signal = signal ?? runSignal();
  if (signal?.aborted) return undefined;
  const abandoned = Promise.withResolvers<undefined>();
  // Work that waits for nothing ends within this turn of the event loop.
  const release = onAbort([signal], () => setImmediate(abandoned.resolve, undefined));
  try {
    return await Promise.race([work(), abandoned.promise]);
  } catch (thrown) {
    if (signal?.aborted) return undefined;
    throw thrown;
  } finally {
    release();
  }
}

/** The same for a function that has no result with an exit code. @throws PlayError `aborted` */
export async function interruptible<T extends object>(
  signal: AbortSignal | undefined,
  work: () => Promise<T>,
): Promise<T> {
  const result = await unlessAborted(signal, work);
  if (result === undefined) throw interruption(signal?.reason);
  return result;
}

/** The result of a promise. @throws PlayError `aborted` as soon as the run is interrupted */
export function orInterrupted<T>(promise: Promise<T>): Promise<T> {
  const signal = runSignal();
  return orAborted(promise, signal).catch((thrown: unknown) => {
    throw signal?.aborted ? interruption(signal.reason) : thrown;
  });
}

/** Kills a process of the controller when the run is interrupted, with the processes that it has started. */
export function endingWithRun<T extends ChildProcess>(child: T, signal = runSignal()): T {
  const release = onAbort([signal], () => killTree(child));
  return child.once('close', release);
}

function interruption(cause: unknown): PlayError {
  return new PlayError({ kind: 'aborted', what: 'interrupted', cause });
}
