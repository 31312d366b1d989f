import { readFileSync } from 'node:fs';
import { perRun } from '../util/run-scope.ts';
import { processPath } from '../util/working-directory.ts';
import { currentVault } from './current.ts';

const HEADER = '$ANSIBLE_VAULT;';

/** The content of a file on the controller. */
export interface ControllerFile {
  /** The content, after decryption. */
  readonly bytes: Buffer;
  /** Whether the file is encrypted with Ansible Vault. Its content must then not be shown. */
  readonly isEncrypted: boolean;
}

/** Decrypted contents by ciphertext, so that all hosts share one copy. */
const decrypted = perRun(() => new Map<string, Buffer>());

/**
 * Reads a text or binary file on the controller. A file that is encrypted with Ansible Vault is decrypted with the
 * passwords of the current run.
 * @throws the error of the file system, or PlayError `input` if no password decrypts the file
 */
export function readControllerFile(file: string): ControllerFile {
  const path = processPath(file);
  const bytes = readFileSync(path);
  if (!hasVaultHeader(bytes)) return { bytes, isEncrypted: false };
  const text = bytes.toString();
  const decrypt = () => currentVault().open(text, `the file ${path}`, {}).plain;
  return { bytes: decrypted().getOrInsertComputed(text, decrypt), isEncrypted: true };
}

/** Whether a file that starts with these bytes is encrypted with Ansible Vault. */
export function hasVaultHeader(start: Buffer): boolean {
  return start.toString('latin1', 0, HEADER.length) === HEADER;
}
