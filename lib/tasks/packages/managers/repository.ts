import type { Script } from '../../../util/sh.ts';
import { readControllerFile } from '../../../vault/controller-file.ts';

/** The wanted repository. Its key is the armoured public key itself, or its URL. */
export interface Repository {
  readonly name: string;
  readonly url: string;
  readonly key: string;
  readonly keySha256?: string | undefined;
  readonly suite?: string | undefined;
  readonly components?: readonly string[] | undefined;
  readonly architectures?: readonly string[] | undefined;
  readonly packages?: readonly string[] | undefined;
  readonly series?: string | undefined;
}

/** Content that `check` determines on the host. */
interface HostContent {
  /** The texts that need no change. */
  readonly right: readonly string[] | 'any';
  /** Writes it to `"$candidate"`. */
  readonly write: Script;
}

/** How one package manager is told about a repository. */
export interface RepositoryFiles {
  /** The files, in the order in which they are written. */
  readonly files: readonly { readonly path: string; readonly content: string | HostContent }[];
  /**
   * Downloads the repository's package lists and verifies their signature. Runs before the files are written, and exits with
   * an error if the repository can't be used.
   */
  readonly check: Script;
}

export const ARMOUR = '-----BEGIN PGP PUBLIC KEY BLOCK-----';

/** Whether the host must download the key. */
export function isKeyUrl(key: string): boolean {
  return /^https?:\/\//.test(key) && !isKey(key);
}

/** Whether it is a key, and not the path of one. */
export function isKey(key: string): boolean {
  return key.includes(ARMOUR);
}

/**
 * The text of a key that is given as a text or a path on the controller. A URL stays as it is.
 * @throws Error if it is not an armoured public key
 */
export function keyText(key: string): string {
  if (isKeyUrl(key)) return key;
  const text = isKey(key) ? key : readKey(key);
  if (!isKey(text))
    throw new Error(
      `${key} is not an armoured public key: convert it with gpg --armor --import-options import-export --import <KEY >KEY.asc`,
    );
  return `${text.trim()}\n`;
}

/** The repository with the text of its key. A repository that shall be absent needs no key. */
export function repositoryOf<R extends Repository & { readonly state?: string | undefined }>(want: R): R {
  return { ...want, key: want.state === 'absent' ? '' : keyText(want.key) };
}

function readKey(path: string): string {
  try {
    return readControllerFile(path).bytes.toString('latin1');
  } catch (error) {
    throw new Error(`can't read the key on the controller: ${(error as Error).message}`, { cause: error });
  }
}
