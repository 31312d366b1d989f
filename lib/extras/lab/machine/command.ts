import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { inputError } from '../../../util/errors.ts';

export interface ProcessOptions {
  readonly env?: NodeJS.ProcessEnv;
  /** The error's `what` if the command fails: `could not build the image`. */
  readonly failing?: string;
}

export interface ProcessResult {
  /** The exit code, or 128 when a signal ended the program. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a program on this machine and waits for its end. Rejects only when it can't be started. */
export async function attempt(argv: readonly string[], options: ProcessOptions = {}): Promise<ProcessResult> {
  const [program = '', ...args] = argv;
  const child = spawn(program, args, { stdio: 'pipe', env: options.env ?? process.env });
  // It is no error when a program does not read its stdin.
  child.stdin.on('error', () => {}).end();
  const ended = once(child, 'close').catch((cause: Error) => {
    throw inputError(options.failing ?? `can't run ${program}`, { why: cause.message });
  });
  const [[code], stdout, stderr] = await Promise.all([ended, text(child.stdout), text(child.stderr)]);
  return { code: code ?? 128, stdout: stdout.trimEnd(), stderr: stderr.trimEnd() };
}

/**
 * Runs a program on this machine and returns its stdout.
 * @throws PlayError with the end of its output when it fails.
 */
export async function command(argv: readonly string[], options: ProcessOptions = {}): Promise<string> {
  const { code, stdout, stderr } = await attempt(argv, options);
  if (code === 0) return stdout;
  throw inputError(options.failing ?? `${argv.slice(0, 3).join(' ')} failed`, {
    why: `exit ${code}: ${(stderr || stdout).split('\n').slice(-12).join('\n')}`,
  });
}

/** Starts a program that outlives this process, and adds its output to a file. */
export async function startDetached(
  program: string,
  args: readonly string[],
  logFile: string,
  env: NodeJS.ProcessEnv,
): Promise<void> {
  const log = await open(logFile, 'a');
  spawn(program, args, { detached: true, stdio: ['ignore', log.fd, log.fd], cwd: '/', env }).unref();
  await log.close();
}

/** Removes a folder with its content, but nothing on other file systems that are mounted in it. */
export async function removeTree(folder: string): Promise<void> {
  await command(['rm', '-rf', '--one-file-system', '--', folder]);
}
