import { spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { inputError, PlayError, type Trouble } from '../../util/errors.ts';
import { endingWithRun } from '../../util/interrupt.ts';
import { killTree } from '../../util/kill-tree.ts';
import { refuseDeepData } from '../../util/limits.ts';
import { positionOf } from '../../util/text/literals.ts';
import { workingDirectory } from '../../util/working-directory.ts';
import { hostVarsIn, scriptHosts } from './script-groups.ts';

/** How many lines of a failed script's output an error shows. */
const SHOWN_LINES = 15;
/** How many hosts a script is asked about at the same time. */
const AT_ONCE = 8;

/** The output of a script as JSON, and what it wrote to stderr. */
interface Answer {
  readonly data: unknown;
  readonly stderr: string;
}

/** A program that prints an inventory. */
export interface Call {
  /** The source that it stands for. */
  readonly file: string;
  /** Its name in errors, as in `the inventory script`. */
  readonly subject: string;
  readonly program: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** The file to which it writes the inventory instead. */
  readonly outputFile?: string;
  /** What a user types to try it. */
  readonly command: string;
  /** The part of its stderr that explains a failure. Default: the end. */
  readonly reason?: (stderr: string) => string;
}

/** What an inventory script returned. */
export interface ScriptData {
  /** The output of `--list`. */
  readonly list: unknown;
  /** The variables of a host; undefined if the script has none. */
  readonly varsOf: (host: string) => unknown;
  readonly stderr: string;
}

/**
 * Runs an inventory script with `--list`, and with `--host NAME` for each host if its output has no `_meta.hostvars`.
 * @param seconds how long each start may take
 * @throws PlayError `input`
 */
export async function runScript(file: string, seconds: number): Promise<ScriptData> {
  const { data: list, stderr } = await answer(scriptCall(file, ['--list']), seconds);
  const known = hostVarsIn(list, { file });
  if (known !== undefined) return { list, varsOf: (host) => known.get(host), stderr };
  const vars = new Map<string, unknown>();
  const waiting = scriptHosts(list).values();
  await Promise.all(
    Array.from({ length: AT_ONCE }, async () => {
      for (const host of waiting)
        vars.set(host, (await answer(scriptCall(file, ['--host', host]), seconds)).data);
    }),
  );
  return { list, varsOf: (host) => vars.get(host), stderr };
}

/** Runs a program, and reads its JSON. @throws PlayError `input` */
export async function answer(call: Call, seconds: number): Promise<Answer> {
  const { file, subject, args, command, outputFile } = call;
  const { stdout: printed, stderr } = await output(call, seconds);
  const stdout = outputFile ? await readFile(outputFile, 'utf8') : printed;
  // An older script prints nothing for a host without variables.
  if (args[0] === '--host' && stdout.trim() === '') return { data: {}, stderr };
  try {
    // Only long numbers can be too large; the check of all values takes time.
    const data: unknown = /\d{16}/.test(stdout) ? JSON.parse(stdout, exact) : JSON.parse(stdout);
    refuseDeepData(data, `the output of ${subject}`);
    return { data, stderr };
  } catch (error) {
    if (error instanceof PlayError) throw error.at({ file });
    throw inputError(`the output of ${subject} is not JSON`, {
      where: { file },
      why: [whyNotJson(stdout, error), lastLines(stderr)].filter(Boolean).join('\n'),
      next: `see what it prints: ${command}`,
      cause: error,
    });
  }
}

/** The parser's own message quotes the output, which may contain secrets. */
function whyNotJson(text: string, error: unknown): string {
  const begins = text.trimStart().replace(/\n.*/s, '');
  if (begins === '') return 'it is empty';
  if (!/^[[{]/.test(begins)) return `it begins with: ${begins.slice(0, 80)}`;
  const offset = / at position (\d+)/.exec(String(error))?.[1];
  if (offset === undefined) return /end of JSON/.test(String(error)) ? 'it is truncated' : '';
  const { line, column } = positionOf(text, Number(offset));
  return `the error is in line ${line}, column ${column} of the output`;
}

/** Refuses a whole number that JavaScript would round. */
function exact(key: string, value: unknown): unknown {
  if (typeof value !== 'number' || !Number.isInteger(value) || Number.isSafeInteger(value)) return value;
  throw inputError(`the number "${key}" of the inventory script is too large to be represented exactly`, {
    next: 'print it as a string',
  });
}

function output(
  { file, subject, program, args, env, command, reason = lastLines }: Call,
  seconds: number,
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  return new Promise((done, failed) => {
    const chunks = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
    const text = (of: keyof typeof chunks) => Buffer.concat(chunks[of]).toString();
    const fail = (what: string, rest: Pick<Trouble, 'why' | 'next' | 'cause'>) =>
      failed(inputError(`${subject} ${what}`, { where: { file }, ...rest }));
    const child = endingWithRun(
      spawn(program, args, { env, cwd: workingDirectory(), stdio: ['ignore', 'pipe', 'pipe'] }),
    );
    const timer = setTimeout(() => {
      killTree(child);
      fail(`timed out after ${seconds} s`, {
        why: lastLines(text('stderr')) || undefined,
        next: `try it: ${command}\nTS_PLAY_LOAD_SECONDS=${seconds * 5} allows more time`,
      });
    }, seconds * 1000);
    child.stdout.on('data', (chunk: Buffer) => chunks.stdout.push(chunk));
    child.stderr.on('data', (chunk: Buffer) => chunks.stderr.push(chunk));
    child.on('error', (error: NodeJS.ErrnoException) => {
      clearTimeout(timer);
      fail("can't be started", {
        why: error.code === 'ENOENT' ? 'the interpreter in its shebang line does not exist' : error.message,
        cause: error,
      });
    });
    child.on('close', (code, signal) => {
      clearTimeout(timer);
      if (code === 0) return done({ stdout: text('stdout'), stderr: text('stderr') });
      const end = signal === null ? `exit code ${code}` : `the signal ${signal}`;
      fail(`failed with ${end}`, { why: reason(text('stderr')) || undefined, next: `try it: ${command}` });
    });
  });
}

function scriptCall(file: string, args: readonly string[]): Call {
  const command = [file.includes('/') ? file : `./${file}`, ...args].join(' ');
  return { file, subject: 'the inventory script', program: resolve(file), args, command };
}

/** The end of a script's messages: a traceback has its reason there. */
function lastLines(text: string): string {
  return text.trimEnd().split('\n').slice(-SHOWN_LINES).join('\n');
}
