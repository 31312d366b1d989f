import { createHash } from 'node:crypto';
import { readSync, type Stats, statSync } from 'node:fs';
import { openFile } from '../../../util/files/open-file.ts';
import { hasPrivateKey } from '../../../util/secrets/private-key.ts';
import { absolutePath } from '../../../util/working-directory.ts';
import { hasVaultHeader } from '../../../vault/controller-file.ts';

/** A file on the controller at the time it was read. */
export interface LocalFile {
  /** Absolute path. */
  readonly path: string;
  /** Bytes. */
  readonly size: number;
  /** Hex. */
  readonly sha256: string;
}

interface Digest extends Pick<LocalFile, 'sha256'> {
  /** Whether the stored file is encrypted with Ansible Vault. */
  readonly isEncrypted: boolean;
  readonly hasPrivateKey: boolean;
}

const seen = new Map<string, Digest>();

/**
 * Reads the size and checksum of a file on the controller; an unchanged file is hashed only once. Throws if it can't be
 * read.
 */
export function localFile(path: string): LocalFile {
  const file = inspectFile(path);
  return { path: file.path, size: file.size, sha256: file.sha256 };
}

/** Like {@link localFile}, and also detects encryption and private keys. */
export function inspectFile(path: string, stats?: Stats): LocalFile & Digest {
  const whole = absolutePath(path);
  try {
    const { size, ctimeMs, ino } = stats ?? statSync(whole);
    const key = `${whole}\0${size}\0${ctimeMs}\0${ino}`;
    const digest = seen.getOrInsertComputed(key, () => hashFile(whole, size));
    return { path: whole, size, ...digest };
  } catch (error) {
    throw new Error(`can't read ${whole} on the controller: ${(error as Error).message}`, { cause: error });
  }
}

export { sha256Of } from '../../../util/sha256.ts';

/** Throws if the string is not a sha256 in hex. */
export function validateSha256(sha256: string): void {
  if (!/^[0-9a-f]{64}$/i.test(sha256)) {
    throw new Error(`sha256 must be 64 hexadecimal digits, not '${sha256}'`);
  }
}

/** Throws if a file on the controller has another checksum. */
export function requireSha256(found: LocalFile, sha256: string): void {
  if (found.sha256 !== sha256.toLowerCase())
    throw new Error(`${found.path} has sha256 ${found.sha256}, not ${sha256.toLowerCase()}`);
}

function hashFile(path: string, size: number): Digest {
  const hash = createHash('sha256');
  const chunk = Buffer.allocUnsafe(Math.min(size + 1, 1 << 20));
  using file = openFile(path);
  let got = readSync(file.fd, chunk);
  const isEncrypted = hasVaultHeader(chunk.subarray(0, got));
  const hasKey = got === size && hasPrivateKey(chunk.subarray(0, got));
  for (; got > 0; got = readSync(file.fd, chunk)) hash.update(chunk.subarray(0, got));
  return { sha256: hash.digest('hex'), isEncrypted, hasPrivateKey: hasKey };
}
