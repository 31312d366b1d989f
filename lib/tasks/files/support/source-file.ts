import type { Stats } from 'node:fs';
import type { Upload } from '../../../model/task.ts';
import { UnreadSource } from '../../../model/unread-source.ts';
import { PlayError } from '../../../util/errors.ts';
import type { Origin } from '../../../util/secrets/origin.ts';
import { readControllerFile } from '../../../vault/controller-file.ts';
import { inspectFile, type LocalFile, sha256Of } from './checksum.ts';
import { DECRYPTED, PRIVATE_KEY } from './secret-mode.ts';

/** The plaintext of an encrypted source. It is never written to the controller's disk. */
export interface Decrypted {
  readonly bytes: Buffer;
  /** The checksum of the ciphertext. Unlike the checksum of the plaintext, it is safe to show and to store. */
  readonly id: string;
}

/** A file that a task copies to a host. The size and the checksum describe the content that the host gets. */
export interface SourceFile extends LocalFile {
  readonly decrypted?: Decrypted;
  /** Set if the content must stay private. */
  readonly secrecy?: Origin | undefined;
}

/** Reads the source of a task. Throws if the file can't be read or decrypted. */
export function sourceFile(path: string, decrypt = true, stats?: Stats): SourceFile {
  try {
    const file = inspectFile(path, stats);
    if (!file.isEncrypted || !decrypt) return file.hasPrivateKey ? { ...file, secrecy: PRIVATE_KEY } : file;
    const { bytes } = readControllerFile(file.path);
    return {
      ...file,
      size: bytes.length,
      sha256: sha256Of(bytes),
      decrypted: { bytes, id: file.sha256 },
      secrecy: DECRYPTED,
    };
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
