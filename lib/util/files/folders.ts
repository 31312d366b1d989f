import { readdirSync, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { orUndefined } from '../or-undefined.ts';

/** The names in a folder; none if it can't be read. */
export function entriesOf(folder: string): readonly string[] {
  return orUndefined(() => readdirSync(folder)) ?? [];
}

/** False for a path that does not exist: reading it gives the better error. */
export async function isFolder(path: string): Promise<boolean> {
  return (await stat(path).catch(() => undefined))?.isDirectory() ?? false;
}

/** Whether another process can read the same file or directory: a pipe and a file descriptor can't be passed by name. */
export function isRegularPath(path: string): boolean {
  const found = /^\/(?:dev\/(?:fd|stdin)|proc\/)/.test(path)
    ? undefined
    : statSync(path, { throwIfNoEntry: false });
  return found !== undefined && (found.isFile() || found.isDirectory());
}
