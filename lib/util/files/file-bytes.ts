import { randomBytes } from 'node:crypto';
import {
  chmodSync,
  chownSync,
  closeSync,
  fsyncSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { inputError } from '../errors.ts';

/** The name for standard input and output. */
export const STREAM = '-';

/** The bytes of a file, or of standard input. @throws PlayError `input` */
export function readBytes(file: string): Buffer {
  try {
    return readFileSync(file === STREAM ? 0 : file);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const what =
      code === 'ENOENT' ? 'does not exist' : code === 'EISDIR' ? 'is a directory' : `can't be read (${code})`;
    throw inputError(`the file ${file} ${what}`, { where: { file }, cause: error });
  }
}

/**
 * Replaces a file in one step, or writes to standard output. The file keeps its owner and mode; a new one can be read only by
 * its owner. A symbolic link stays: the file that it refers to is replaced.
 * @throws PlayError `input`
 */
export function writeBytes(file: string, bytes: Buffer): void {
  if (file === STREAM) {
    writeAll(1, bytes);
    return;
  }
  const before = statSync(file, { throwIfNoEntry: false });
  const target = before === undefined ? file : realpathSync(file);
  const temporary = join(dirname(target), `.${basename(target)}.${randomBytes(6).toString('hex')}`);
  try {
    const handle = openSync(temporary, 'wx', 0o600);
    try {
      writeAll(handle, bytes);
      fsyncSync(handle);
    } finally {
      closeSync(handle);
    }
    if (before !== undefined) copyAccess(before, temporary);
    renameSync(temporary, target);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw inputError(`the file ${file} can't be written`, {
      where: { file },
      why: (error as Error).message,
      next: 'the file is unchanged',
      cause: error,
    });
  }
}

/** An owner outside the file's group cannot keep that group. The new group and other users then get only the permissions that both had. */
function copyAccess({ uid, gid, mode }: Stats, file: string): void {
  let permissions = mode & 0o7777;
  try {
    chownSync(file, uid, gid);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM' || statSync(file).uid !== uid) throw error;
    const shared = mode & (mode >> 3) & 0o7;
    permissions = (mode & 0o700) | (shared << 3) | shared;
  }
  chmodSync(file, permissions);
}

function writeAll(handle: number, bytes: Buffer): void {
  for (let done = 0; done < bytes.length;) {
    try {
      done += writeSync(handle, bytes, done);
    } catch (error) {
      // A pipe whose reader is slow.
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
    }
  }
}
