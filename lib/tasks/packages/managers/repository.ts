import type { Script } from '../../../util/sh.ts';
import { readControllerFile } from '../../../vault/controller-file.ts';

/** The task manages an apt or RPM repository. */
export interface PackageRepositoryWant {
  /** The name for the repository's files on the host: letters, digits, `-` and `_`. */
  readonly name: string;
  /** An http(s) URL without credentials. */
  readonly url: string;
  /**
   * The repository's public key: ASCII-armored text, a path on the controller, or a URL. The host downloads a URL with curl or
   * wget when the key is missing or an argument has changed.
   */
  readonly key: string;
  /** The checksum of the file at the key's URL, in hex. */
  readonly keySha256?: string | undefined;
  /** apt: the suite, such as `bookworm`. Default: a flat repository. */
  readonly suite?: string | undefined;
  /** apt: the components of the suite. Default `main`. */
  readonly components?: readonly string[] | undefined;
  /** apt: the architectures whose package lists are read, such as `amd64`. Default: the host's architectures. */
  readonly architectures?: readonly string[] | undefined;
  /**
   * The packages for which this repository is preferred, such as `erlang-*`. Other packages come from this repository
   * only if no other repository has them. Default: the repository has normal priority for all packages.
   */
  readonly packages?: readonly string[] | undefined;
  /** The preferred release series for the listed `packages`, such as `27` or `26.2`. Default: all versions. */
  readonly series?: string | undefined;
  /** The desired state. Default `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
}

/** The wanted repository. Its key is the armoured public key itself, or its URL. */
export type Repository = Omit<PackageRepositoryWant, 'state'>;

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
export function repositoryOf(want: PackageRepositoryWant): Repository {
  return { ...want, key: want.state === 'absent' ? '' : keyText(want.key) };
}

function readKey(path: string): string {
  try {
    return readControllerFile(path).bytes.toString('latin1');
  } catch (error) {
    throw new Error(`can't read the key on the controller: ${(error as Error).message}`, { cause: error });
  }
}
