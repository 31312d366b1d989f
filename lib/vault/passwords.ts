import { readFileSync, statSync } from 'node:fs';
import { basename, extname } from 'node:path';
import { inputError, type Place, type PlayError } from '../util/errors.ts';
import { expandHome } from '../util/files/home.ts';
import { orInterrupted, runSignal } from '../util/interrupt.ts';
import { absolutePath } from '../util/working-directory.ts';
import { type Output, outputNow, outputOf, type SecretCommand } from './command-output.ts';
import { isVaultText } from './envelope.ts';
import type { Vault } from './vault.ts';

/** The exit code of a client script that has no password for a vault id. */
const UNKNOWN_ID = 2;

/** The absolute path of a password file. @throws PlayError `input` if it does not exist */
export function passwordFile(given: string, option: string): string {
  const path = absolutePath(expandHome(given));
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats !== undefined && !stats.isDirectory()) return path;
  throw inputError(
    stats === undefined
      ? `there is no vault password file "${given}"`
      : `the vault password file "${given}" is a directory`,
    {
      where: { file: option },
      next: 'to be asked for the password: --ask-vault-pass, or --vault-id NAME@prompt',
    },
  );
}

/**
 * Reads a password from a file, or runs the file if it is executable. A script whose name ends with `-client` gets the
 * vault id as an argument.
 * @param id the vault id, if the user gave one
 * @param others decrypts a password file that is encrypted itself
 * @param output that of the script, if it has run
 * @throws PlayError `input`
 */
export function readPassword(path: string, id: string | undefined, others: Vault, output?: Output): Buffer {
  const text = isExecutable(path)
    ? printed(path, id, output ?? outputNow(scriptAt(path, id)))
    : content(path, others);
  // Ansible removes the same characters.
  const password = text.replaceAll(isExecutable(path) ? /^[\r\n]+|[\r\n]+$/g : /^[ \t-\r]+|[ \t-\r]+$/g, '');
  if (password !== '') return Buffer.from(password, 'latin1');
  throw inputError('the vault password is empty', {
    where: { file: path },
    next: isExecutable(path) ? 'the script must print the password' : 'write the password into the file',
  });
}

/** Runs a password script without blocking the process. @throws PlayError `aborted` */
export function runPasswordScript(path: string, id: string | undefined): Promise<Output> {
  return orInterrupted(outputOf(scriptAt(path, id), runSignal()));
}

/** Whether a password file is a script. */
export function isExecutable(path: string): boolean {
  return ((statSync(path, { throwIfNoEntry: false })?.mode ?? 0) & 0o111) !== 0;
}

function content(path: string, others: Vault): string {
  let text: string;
  try {
    // A worker on Temporal keeps and hashes the files that are named by a string.
    text = readFileSync(Buffer.from(path), 'latin1');
  } catch (error) {
    throw unusable(path, "can't be read", (error as Error).message);
  }
  return isVaultText(text)
    ? others.open(text, 'the password file', { file: path }).plain.toString('latin1')
    : text;
}

function isClient(path: string): boolean {
  return basename(path, extname(path)).endsWith('-client');
}

/** Its messages and questions reach the terminal; those of a client are shown only if it fails. */
function scriptAt(path: string, id: string | undefined): SecretCommand {
  const args = isClient(path) && id !== undefined ? ['--vault-id', id] : [];
  return { program: path, args, encoding: 'latin1', stderr: isClient(path) ? 'pipe' : 'inherit' };
}

function printed(path: string, id: string | undefined, { end, stdout, stderr, error }: Output): string {
  if (error) {
    throw unusable(path, "can't be run", error.message, 'if it contains the password itself: chmod -x FILE');
  }
  if (end === 0) return stdout;
  const why = stderr.trim() || undefined;
  if (isClient(path) && end === UNKNOWN_ID)
    throw unusable(path, `has no password for the vault id "${id}"`, why);
  throw unusable(path, typeof end === 'number' ? `failed with exit code ${end}` : `was ended by ${end}`, why);
}

function unusable(path: string, what: string, why?: string, next?: string): PlayError {
  const where: Place = { file: path };
  return inputError(`the vault password file ${what}`, { where, why, next: next?.replace('FILE', path) });
}
