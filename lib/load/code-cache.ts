import { chmodSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { privateFolder } from '../util/files/private-file.ts';
import { loaderKey } from '../util/tsconfig/loader-options.ts';
import type { Tsconfig } from '../util/tsconfig/read.ts';

/** The private folder for compiled code, which has the secrets of its source. False if there is none: code is then compiled each time. */
export function codeCache(cacheDir: string, tsconfig?: Tsconfig): string | false {
  const folder = join(cacheDir, tsconfig ? `playbooks-${loaderKey(tsconfig)}` : 'playbooks');
  try {
    privateFolder(folder);
    return folder;
  } catch {
    return false;
  }
}

/** Calls `load`, and makes the files private that it adds to the cache: the loader has no option for their mode. */
export async function withPrivateCode<T>(folder: string | false, load: () => Promise<T>): Promise<T> {
  if (folder === false) return load();
  const before = statSync(folder).mtimeMs;
  try {
    return await load();
  } finally {
    try {
      const entries = statSync(folder).mtimeMs === before ? [] : readdirSync(folder, { withFileTypes: true });
      for (const entry of entries) if (entry.isFile()) chmodSync(join(folder, entry.name), 0o600);
    } catch {
      // Somebody empties the cache. The folder still protects the rest.
    }
  }
}
