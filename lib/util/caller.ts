import { fileURLToPath } from 'node:url';

/** An error, or another object with a stack. */
export type Traced = Pick<Error, 'stack'>;

/** More than the library's own frames between a user's call and any capture. The default of Node.js, 10, is not. */
export const MAX_FRAMES = 25;

/** An error whose stack reaches the user's code, whatever `Error.stackTraceLimit` the process has. */
export function currentStack(): Error {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_FRAMES;
  const error = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}

/** A stack with only the caller of a running function. More would keep the objects of a run alive. */
export function traceCaller(called: (...args: never[]) => unknown): Traced {
  return traced({}, called, 1);
}

/** Gives the target a stack of at most `frames` frames, which begins at the caller of a running function. */
export function traced<T extends object>(
  target: T,
  called: (...args: never[]) => unknown,
  frames: number,
): T {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = frames;
  Error.captureStackTrace(target, called);
  Error.stackTraceLimit = stackTraceLimit;
  return target;
}

/**
 * Where a function was called from: file and line. Columns are left out, since a loader that takes types out of a file
 * keeps its lines alone.
 * @param called the function that is running
 */
export function callerPlace(called: (...args: never[]) => unknown): { file?: string; line?: number } {
  const [, file, line] =
    /\n\s+at (?:.*? \()?((?:file:\/\/)?\/.*?):(\d+):\d+\)?(?:\n|$)/.exec(traceCaller(called).stack ?? '') ??
    [];
  if (file === undefined) return {};
  return { file: file.startsWith('file:') ? fileURLToPath(file) : file, line: Number(line) };
}
