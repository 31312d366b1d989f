import { spawn, spawnSync } from 'node:child_process';
import { endingWithRun } from '../util/interrupt.ts';
import { workingDirectory } from '../util/working-directory.ts';

/** A program that prints a secret. It can ask questions on the terminal. */
export interface SecretCommand {
  readonly program: string;
  readonly args: readonly string[];
  readonly cwd?: string;
  readonly encoding: 'utf8' | 'latin1';
  /** With `inherit`, its messages reach the terminal. */
  readonly stderr: 'pipe' | 'inherit';
}

/** How the program has ended. */
export interface Output {
  /** The exit code, or the signal that ended it. */
  readonly end: number | string | null;
  readonly stdout: string;
  readonly stderr: string;
  /** Why it could not be started. */
  readonly error?: Error | undefined;
}

/** Runs the program while this process waits. */
export function outputNow({
  program,
  args,
  cwd = workingDirectory(),
  encoding,
  stderr,
}: SecretCommand): Output {
  const ended = spawnSync(program, args, { cwd, encoding, stdio: ['inherit', 'pipe', stderr] });
  const { status, signal, error } = ended;
  return { end: status ?? signal, stdout: ended.stdout ?? '', stderr: ended.stderr ?? '', error };
}

/** Runs the program until it ends, or the signal aborts. */
export function outputOf(
  { program, args, cwd = workingDirectory(), encoding, stderr }: SecretCommand,
  signal: AbortSignal | undefined,
): Promise<Output> {
  return new Promise((resolve) => {
    signal?.throwIfAborted();
    const child = endingWithRun(spawn(program, args, { cwd, stdio: ['inherit', 'pipe', stderr] }), signal);
    const texts = { stdout: '', stderr: '' };
    for (const stream of ['stdout', 'stderr'] as const)
      child[stream]?.setEncoding(encoding).on('data', (text: string) => {
        texts[stream] += text;
      });
    child.on('error', (error) => resolve({ ...texts, end: null, error }));
    child.on('close', (code, killedBy) => resolve({ ...texts, end: code ?? killedBy }));
  });
}
