import { chmodSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { privateFolder } from '../util/files/private-file.ts';

/** The private folder for compiled code, which has the secrets of its source. False if there is none: code is then compiled each time. */
export function codeCache(cacheDir: string): string | false {
  const folder = join(cacheDir, 'playbooks');
  try {
    privateFolder(folder);
    return folder;
  } catch {
    return false;
  }
}

/** Calls `load`, and makes the files private that it adds to the cache: the loader has no option for their mode. */
export async function withPrivateCode<T>(cacheDir: string, load: () => Promise<T>): Promise<T> {
  const folder = codeCache(cacheDir);
  if (folder === false) return load();
  const before = statSync(folder).mtimeMs;
  try {
    return await load();
  } finally {
    try {
      const names = statSync(folder).mtimeMs === before ? [] : readdirSync(folder);
      for (const name of names) chmodSync(join(folder, name), 0o600);
    } catch {
      // Somebody empties the cache. The folder still protects the rest.
    }
  }
}
