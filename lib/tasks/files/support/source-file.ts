import type { Stats } from 'node:fs';
import type { Upload } from '../../../model/task.ts';
import { UnreadSource } from '../../../model/unread-source.ts';
import { PlayError } from '../../../util/errors.ts';
import { readControllerFile } from '../../../vault/controller-file.ts';
import { inspectFile, type LocalFile, sha256Of } from './checksum.ts';
import { type Entry, exists } from './entry.ts';

/** The plaintext of an encrypted source. It is never written to the controller's disk. */
export interface Decrypted {
  readonly bytes: Buffer;
  /** The checksum of the ciphertext. Unlike the checksum of the plaintext, it is safe to show and to store. */
  readonly id: string;
}

/** A file that a task copies to a host. The size and the checksum describe the content that the host gets. */
export interface SourceFile extends LocalFile {
  readonly decrypted?: Decrypted;
}

/** Reads the source of a task. Throws if the file can't be read or decrypted. */
export function sourceFile(path: string, decrypt = true, stats?: Stats): SourceFile {
  try {
    const file = inspectFile(path, stats);
    if (!file.isEncrypted || !decrypt) return file;
    const { bytes } = readControllerFile(file.path);
    return { ...file, size: bytes.length, sha256: sha256Of(bytes), decrypted: { bytes, id: file.sha256 } };
  } catch (thrown) {
    if (!(thrown instanceof PlayError)) throw new UnreadSource(thrown as Error);
    const advice = [thrown.next, 'to copy the encrypted file, set decrypt: false'];
    throw new UnreadSource(new PlayError({ ...thrown.toTrouble(), next: advice.filter(Boolean).join('; ') }));
  }
}

/** The upload of a source. The task's script must verify a decrypted source, with the checksum as a secret. */
export function uploadOf({ path, sha256, size, decrypted }: SourceFile): Upload {
  if (!decrypted) return { from: path, sha256 };
  const made = { size, chunks: () => [decrypted.bytes] };
  return { from: path, sha256: decrypted.id, isVerifiedByScript: true, made };
}

/** Warns if the destination of a decrypted source is world-readable, and the task has no `mode`. */
export function exposureWarnings(path: string, entry: Entry | undefined, mode: unknown): readonly string[] {
  if (mode !== undefined || !entry || !exists(entry) || (entry.mode & 0o004) === 0) return [];
  return [
    `all users can read ${path}, whose source is encrypted: set mode, such as '0640', or '0644' to allow it`,
  ];
}
