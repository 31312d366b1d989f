import {
  chmodSync,
  closeSync,
  fchmodSync,
  fstatSync,
  mkdirSync,
  openSync,
  statSync,
  writeFileSync,
} from 'node:fs';

/** Writes a file that only its owner can read, also if it exists. A device or a pipe keeps its mode. */
export function writePrivate(path: string, content: string): void {
  // Not truncated yet: if the mode can't be set, the old content stays.
  const file = openSync(path, 'a', 0o600);
  try {
    const found = fstatSync(file);
    if (found.isFile() && (found.mode & 0o077) !== 0) fchmodSync(file, 0o600);
    writeFileSync(found.isFile() ? path : file, content);
  } finally {
    closeSync(file);
  }
}

/** Creates a folder of ts-play that only its owner can enter, or closes one that an earlier version has left open. */
export function privateFolder(path: string): void {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) mkdirSync(path, { recursive: true, mode: 0o700 });
  else if ((found.mode & 0o077) !== 0) chmodSync(path, 0o700);
}
