import { type ChildProcess, spawn } from 'node:child_process';
import { onAbort } from '../util/abort.ts';
import { PlayError, unreachableError } from '../util/errors.ts';
import { orUndefined } from '../util/or-undefined.ts';
import type { CommandOptions, Connection, Exit } from './connection.ts';
import { feed, guardedListener } from './feed.ts';

/** Milliseconds between SIGTERM and SIGKILL. */
const KILL_AFTER_MS = 2000;

/** A program and its arguments. */
export type Argv = readonly [string, ...string[]];

/** Programs on the controller that run command lines, here or on a host. */
export interface Launcher {
  /** Its name in errors, such as `the connection to web1`. */
  readonly name: string;
  /** The program that runs one command line, with its arguments. */
  argv(command: string): Argv;
  /** The folder that it starts in. */
  readonly cwd: string;
  /** Added to the environment of the program. */
  readonly env?: Readonly<Record<string, string>> | undefined;
}

/**
 * A connection that starts a program for each command line. Each program has a process group of its own, and an abort
 * ends the whole group (SIGTERM, then SIGKILL).
 */
export function connectSpawned(launcher: Launcher): Connection {
  const closing = new AbortController();
  const running = new Set<Promise<unknown>>();
  return {
    async run(command, options = {}) {
      closing.signal.throwIfAborted();
      options.signal?.throwIfAborted();
      const { exit, ended } = start(launcher, command, options, closing.signal);
      running.add(ended);
      void ended.finally(() => running.delete(ended));
      return exit;
    },
    async close() {
      closing.abort(new PlayError({ kind: 'aborted', what: `${launcher.name} is closed` }));
      await Promise.all(running);
    },
  };
}

/** `exit` rejects as soon as the command is aborted; `ended` resolves when its process has ended. */
function start(launcher: Launcher, command: string, options: CommandOptions, closing: AbortSignal) {
  const { stdin = [], onOpen, onStdout, onStderr, signal } = options;
  const [program, ...args] = launcher.argv(command);
  const stopped = new AbortController();
  const { promise: ended, resolve: processEnded } = Promise.withResolvers<void>();
  const exit = new Promise<Exit>((resolve, reject) => {
    const child = spawn(program, args, {
      cwd: launcher.cwd,
      detached: true,
      stdio: 'pipe',
      ...(launcher.env === undefined ? {} : { env: { ...process.env, ...launcher.env } }),
    });
    const abandon = (reason: unknown) => {
      release();
      stopped.abort();
      endTree(child);
      reject(reason);
    };
    const guarded = (listener: CommandOptions['onStdout']) =>
      guardedListener(listener, stopped.signal, abandon);
    const release = onAbort([signal, closing], abandon);
    child.stdin.on('error', () => {});
    if (onOpen) child.on('spawn', onOpen);
    child.stdout.on('data', guarded(onStdout));
    child.stderr.on('data', guarded(onStderr));
    child.on('error', (error) => {
      release();
      stopped.abort();
      processEnded();
      reject(notStarted(program, error));
    });
    child.on('close', (code, killedBy) => {
      release();
      stopped.abort();
      processEnded();
      resolve({ code, signal: killedBy ?? undefined });
    });
    feed(child.stdin, stdin, stopped.signal).catch(abandon);
  });
  return { exit, ended };
}

function notStarted(program: string, cause: NodeJS.ErrnoException): PlayError {
  const isMissing = cause.code === 'ENOENT';
  const what = isMissing ? `${program} is not installed on the controller` : `can't start ${program}`;
  return unreachableError(what, {
    why: cause.message,
    next: isMissing ? `install ${program}, or add its directory to the PATH` : undefined,
    cause,
  });
}

function endTree(child: ChildProcess): void {
  const { pid } = child;
  if (pid === undefined) return;
  killGroup(pid, 'SIGTERM');
  const timer = setTimeout(() => {
    killGroup(pid, 'SIGKILL');
    // A process that has left the group may keep the pipes open; without this, 'close' would not be emitted.
    child.stdout?.destroy();
    child.stderr?.destroy();
  }, KILL_AFTER_MS);
  child.once('close', () => {
    if (!killGroup(pid, 0)) clearTimeout(timer);
  });
}

/** Sends a signal to a process group; false when the group has no process any more. */
export function killGroup(pid: number, signal: NodeJS.Signals | 0): boolean {
  return orUndefined(() => process.kill(-pid, signal)) ?? false;
}
