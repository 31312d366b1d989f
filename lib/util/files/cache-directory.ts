import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { orUndefined } from '../or-undefined.ts';
import { spareFolder } from './cache-files.ts';
import { homeDirectory } from './home.ts';

/** The user's cache directory. If it is not writable, as in many containers, a directory that lasts as long as the process. */
export function userCacheDirectory(): string {
  const path = join(process.env['XDG_CACHE_HOME'] ?? join(homeDirectory(), '.cache'), 'ts-play');
  return isWritable(path) ? path : (orUndefined(() => spareFolder(tmpdir())) ?? path);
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
