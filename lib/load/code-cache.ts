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
