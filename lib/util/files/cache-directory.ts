import { accessSync, constants, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { homeDirectory } from './home.ts';

let temporary: string | undefined;

/** The user's cache directory. If it is not writable, as in many containers, a directory that lasts as long as the process. */
export function userCacheDirectory(): string {
  const path = join(process.env['XDG_CACHE_HOME'] ?? join(homeDirectory(), '.cache'), 'ts-play');
  if (isWritable(path)) return path;
  if (temporary === undefined || !existsSync(temporary)) {
    if (!isWritable(tmpdir())) return path;
    const created = mkdtempSync(join(tmpdir(), 'ts-play-cache-'));
    process.once('exit', () => rmSync(created, { recursive: true, force: true }));
    temporary = created;
  }
  return temporary;
}

/** Whether a directory is writable, or can be created. */
function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    return isMissing && dirname(path) !== path && isWritable(dirname(path));
  }
}
