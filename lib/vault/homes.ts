import { spawn, spawnSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import PQueue from 'p-queue';
import { inputError, type Place, type PlayError } from '../util/errors.ts';
import { expandHome } from '../util/files/home.ts';
import { isInRun, perRun } from '../util/run-scope.ts';
import { DeferredSecret } from '../util/secrets/deferred-secret.ts';
import type { Secret } from '../util/secrets/secret.ts';
import { callerFolder, ownPlace } from '../util/stack.ts';

/** How many commands run at the same time. */
const COMMANDS = 8;
const turns = new PQueue({ concurrency: COMMANDS });
/** Secrets of commands, by folder and command: each command runs once in a run. */
const known = perRun(() => new Map<string, DeferredSecret>());

/** A secret in an environment variable of the controller: `environmentSecret('DB_PASSWORD')`. */
export function environmentSecret(name: string): Secret {
  return fromEnvironment(name, callPlace());
}

/**
 * A secret that a command prints, without the newline at its end: `commandSecret('pass show db')`. The command is run by
 * `sh`, in the folder of the calling file, once in a run, and only if the secret is used.
 */
export function commandSecret(command: string): Secret {
  return fromCommand(command, callPlace(), callerFolder());
}

/**
 * A secret in a file that only its owner can read, without the newline at its end: `fileSecret('~/.db-password')`. A relative
 * path starts in the folder of the calling file.
 */
export function fileSecret(path: string): Secret {
  return fromFile(path, callPlace(), callerFolder());
}

export function fromEnvironment(name: string, where: () => Place): Secret {
  const readNow = () => {
    const value = process.env[name];
    if (value) return value;
    throw inputError(`the environment variable ${name} is ${value === '' ? 'empty' : 'not set'}`, {
      where: where(),
      next: `read -rs ${name} && export ${name}`,
    });
  };
  return new DeferredSecret({ read: async () => readNow(), readNow });
}

export function fromCommand(command: string, where: () => Place, folder: string): Secret {
  const key = `${folder}\n${command}`;
  const made = new DeferredSecret({
    read: () => turns.add(() => run(command, folder, where)),
    readNow: () => {
      const { status, signal, stdout, stderr } = spawnSync('/bin/sh', ['-c', command], {
        cwd: folder,
        stdio: ['inherit', 'pipe', 'pipe'],
        encoding: 'utf8',
      });
      return result(command, { end: status ?? signal, stdout, stderr }, where);
    },
  });
  const shared = () => {
    const first = known().get(key) ?? made;
    if (isInRun()) known().set(key, first);
    return first;
  };
  const readNow = () => shared().reveal();
  return new DeferredSecret({ read: () => shared().load().then(readNow), readNow });
}

export function fromFile(given: string, where: () => Place, folder: string): Secret {
  const readNow = () => {
    const path = resolve(folder, expandHome(given));
    const refuse = (what: string, next?: string) =>
      inputError(`the secret file ${path} ${what}`, { where: where(), next });
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) throw refuse('does not exist');
    if (!stats.isFile()) throw refuse('is not a regular file');
    if ((stats.mode & 0o077) !== 0) throw refuse('can be read by other users', `chmod 600 ${path}`);
    let text: string;
    try {
      text = readFileSync(path, 'utf8');
    } catch (error) {
      throw refuse(`can't be read: ${(error as NodeJS.ErrnoException).code}`);
    }
    const value = withoutNewline(text);
    if (value === '') throw refuse('is empty');
    return value;
  };
  return new DeferredSecret({ read: async () => readNow(), readNow });
}

interface Output {
  /** The exit code, or the signal that ended the command. */
  readonly end: number | string | null;
  readonly stdout: string;
  readonly stderr: string;
}

function run(command: string, folder: string, where: () => Place): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn('/bin/sh', ['-c', command], { cwd: folder, stdio: ['inherit', 'pipe', 'pipe'] });
    let [stdout, stderr] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      stdout += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      stderr += text;
    });
    child.on('error', reject);
    child.on('close', (code, signal) => {
      try {
        resolve(result(command, { end: code ?? signal, stdout, stderr }, where));
      } catch (error) {
        reject(error);
      }
    });
  });
}

function result(command: string, { end, stdout, stderr }: Output, where: () => Place): string {
  const failed = (what: string): PlayError =>
    inputError(`the command for a secret ${what}: ${command}`, {
      where: where(),
      why: stderr.trim() || undefined,
    });
  if (end !== 0) throw failed(`failed with ${typeof end === 'number' ? `exit code ${end}` : end}`);
  const value = withoutNewline(stdout);
  if (value === '') throw failed('printed nothing');
  return value;
}

function withoutNewline(text: string): string {
  return text.replace(/[\r\n]+$/, '');
}

/** The place of the call in the user's own files, found only if an error needs it. */
function callPlace(): () => Place {
  const call = new Error();
  return () => ownPlace(call) ?? {};
}
