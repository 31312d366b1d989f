// The code of a playbook runs in the process of the program and could end it without a message. This module prevents
// that. Only the command line uses it: the library must not change the process of a program that imports it.

import { syncBuiltinESMExports } from 'node:module';
import { loadTimer } from '../../load/loader.ts';
import { EXIT, exitCodeOf } from '../../model/results/exit-code.ts';
import type { PlayError } from '../../util/errors.ts';
import { isEngineError } from '../../util/stack.ts';
import { watchOutputs, written } from './outputs.ts';
import { ignoresHangUp } from './terminal.ts';
import { type Current, endedEarly, exitCalled, neverSettles, uncaught } from './uncaught.ts';

/** Reports the error that stopped the program. @returns the exit code */
type Failed = (error: PlayError) => number;
/** Stops the work on hosts. */
type Abort = (error: PlayError) => void;

let failed: Failed | undefined;
let abort: Abort | undefined;
let current: Current | undefined;
let stopped: PlayError | undefined;
/** The exit code, set when the program has finished: nothing may change it any more. */
let ended: number | undefined;

const exitNow = process.exit.bind(process);

/** Runs the program. Anything else that would end the process becomes an error with a place. @returns the exit code */
export async function guarded(report: Failed, program: () => Promise<number>): Promise<number> {
  failed = report;
  process.on('uncaughtException', (thrown) => caught(thrown, false));
  process.on('unhandledRejection', (reason) => caught(reason, true));
  process.on('beforeExit', onIdle);
  process.on('exit', onExit);
  if (ignoresHangUp()) process.on('SIGHUP', () => {});
  process.exit = exit;
  // For code that imports `exit` by name.
  syncBuiltinESMExports();
  watchOutputs();
  const code = await program();
  const lost = await written();
  // A run reports lost output itself.
  if (lost !== undefined && code === EXIT.ok) return end(report(lost));
  return end(stopped === undefined ? code : exitCodeOf(stopped));
}

/** Loads a playbook, with a time limit. */
export async function whileLoading<T>(file: string, load: () => Promise<T>): Promise<T> {
  const timer = loadTimer(file, stop);
  current = { file, loading: true };
  // The timer must not keep the process alive when nothing else does.
  timer.unref();
  try {
    return await load();
  } finally {
    clearTimeout(timer);
    current = { file, loading: false };
  }
}

/**
 * Marks that work on hosts has begun: an error that stops the program aborts that work first. Returns a function that
 * ends this.
 */
export function whileUnderWay(act: Abort): () => void {
  abort = act;
  return () => {
    abort = undefined;
  };
}

/** The error that stopped the program, if any. */
export function whatStopped(): PlayError | undefined {
  return stopped;
}

function caught(thrown: unknown, promise: boolean): void {
  stop(uncaught(thrown, { promise, current, contact: abort !== undefined }));
}

/** Only the first error counts: later ones are caused by stopping. */
function stop(error: PlayError): void {
  if (stopped !== undefined) return;
  stopped = error;
  if (abort === undefined) endAtOnce(error);
  else abort(error);
}

function endAtOnce(error: PlayError): void {
  if (failed === undefined || ended !== undefined) return;
  exitNow(end(failed(error)));
}

function end(code: number): number {
  ended = code;
  // Registered last, so that it runs after the playbook's own listeners, which could set another exit code.
  process.on('exit', () => {
    process.exitCode = code;
  });
  return code;
}

function exit(code?: number | string | null): never {
  if (ended !== undefined) return exitNow(ended);
  const call = new Error(`process.exit(${code ?? ''})`);
  Error.captureStackTrace(call, exit);
  if (typeof code === 'number' && isEngineError(call)) return exitNow(end(code));
  const error = stopped ?? exitCalled(code, call, current);
  stop(error);
  // An aborted run continues until it has cleaned up on its hosts. The code that called exit must not continue.
  throw error;
}

/** The event loop is empty, but the program has not finished. */
function onIdle(): void {
  if (ended !== undefined) return;
  if (stopped === undefined) stop(neverSettles(current));
  else endAtOnce(stopped);
}

/** The last resort, for any other way in which the process ends. */
function onExit(): void {
  if (ended !== undefined || failed === undefined) return;
  process.exitCode = failed(stopped ?? endedEarly(current));
}
