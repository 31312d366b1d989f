import { posix } from 'node:path';

/** Normalises a path on a host: no doubled or trailing slashes. Throws if it is not absolute. */
export function hostPath(path: string): string {
  // Most paths are already normalized, and each task asks several times.
  if (/^(?:\/[^/.\0][^/\0]*)+$/.test(path)) return path;
  if (!path.startsWith('/')) throw new Error(`'${path}' is not an absolute path`);
  if (path.includes('\0')) throw new Error(`'${path}' contains a NUL character`);
  // Removing '..' from the text of a path would be wrong after a symbolic link, so it is refused.
  if (path.split('/').includes('..')) throw new Error(`'${path}' contains '..': give the path without it`);
  const normal = posix.normalize(path);
  return normal === '/' ? normal : normal.replace(/\/$/, '');
}

/**
 * The prefix of temporary names next to a file that is being replaced, as in `.motd.ts-play.`.
 * Shortened, because a file name has at most 255 bytes.
 */
export function besideName(path: string): string {
  const bytes = Buffer.from(posix.basename(path)).subarray(0, 60);
  return `.${bytes.toString('utf8').replaceAll('\ufffd', '')}.ts-play.`;
}
