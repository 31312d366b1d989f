import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import PQueue from 'p-queue';
import { currentStack } from '../util/caller.ts';
import { inputError, type Place, type PlayError } from '../util/errors.ts';
import { expandHome } from '../util/files/home.ts';
import { orInterrupted, runSignal } from '../util/interrupt.ts';
import { isInRun, perRun } from '../util/run-scope.ts';
import { DeferredSecret } from '../util/secrets/deferred-secret.ts';
import type { Secret } from '../util/secrets/secret.ts';
import { callerFolder, ownPlace } from '../util/stack.ts';
import { type Output, outputNow, outputOf } from './command-output.ts';

/** How many commands run at the same time. */
const COMMANDS = 8;
const turns = new PQueue({ concurrency: COMMANDS });
/** Secrets of commands, by folder and command: each command runs once in a run. */
const known = perRun(() => new Map<string, DeferredSecret>());

/** Reads a secret from an environment variable on the controller: `environmentSecret('DB_PASSWORD')`. */
export function environmentSecret(name: string): Secret {
  return fromEnvironment(name, callPlace());
}

/**
 * Reads a secret from a command's output, without the trailing newline: `commandSecret('pass show db')`. The command is
 * run by `sh`, in the folder of the calling file, once in a run, and only if the secret is used.
 */
export function commandSecret(command: string): Secret {
  return fromCommand(command, callPlace(), callerFolder());
}

/**
 * Reads a secret from a file, which must be accessible only to its owner. The trailing newline is removed. Example:
 * `fileSecret('~/.db-password')`. A relative path starts in the folder of the calling file.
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
  const shell = {
    program: '/bin/sh',
    args: ['-c', command],
    cwd: folder,
    encoding: 'utf8',
    stderr: 'pipe',
  } as const;
  const made = new DeferredSecret({
    async read() {
      // The queue serves all runs of the process.
      const signal = runSignal();
      return result(command, await orInterrupted(turns.add(() => outputOf(shell, signal))), where);
    },
    readNow: () => result(command, outputNow(shell), where),
    isSlow: () => true,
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
      // A worker on Temporal keeps and hashes the files that are named by a string.
      text = readFileSync(Buffer.from(path), 'utf8');
    } catch (error) {
      throw refuse(`can't be read: ${(error as NodeJS.ErrnoException).code}`);
    }
    const value = withoutNewline(text);
    if (value === '') throw refuse('is empty');
    return value;
  };
  return new DeferredSecret({ read: async () => readNow(), readNow });
}

function result(command: string, { end, stdout, stderr, error }: Output, where: () => Place): string {
  const failed = (what: string): PlayError =>
    inputError(`the command for a secret ${what}: ${command}`, {
      where: where(),
      why: stderr.trim() || undefined,
    });
  if (error) throw failed(`can't be started (${error.message})`);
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
  const call = currentStack();
  return () => ownPlace(call) ?? {};
}
