import { chmodSync, fchmodSync, fstatSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { openFile } from './open-file.ts';

/** Writes a file that only its owner can read, also if it exists. A device or a pipe keeps its mode. */
export function writePrivate(path: string, content: string): void {
  // Not truncated yet: if the mode can't be set, the old content stays.
  using file = openFile(path, 'a', 0o600);
  const found = fstatSync(file.fd);
  if (found.isFile() && (found.mode & 0o077) !== 0) fchmodSync(file.fd, 0o600);
  writeFileSync(found.isFile() ? path : file.fd, content);
}

/** Creates a folder of ts-play that only its owner can enter, or closes one that an earlier version has left open. */
export function privateFolder(path: string): void {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) mkdirSync(path, { recursive: true, mode: 0o700 });
  else if ((found.mode & 0o077) !== 0) chmodSync(path, 0o700);
}
