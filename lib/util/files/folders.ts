import { readdirSync } from 'node:fs';
import { stat } from 'node:fs/promises';

/** The names in a folder; none if it can't be read. */
export function entriesOf(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

/** False for a path that does not exist: reading it gives the better error. */
export async function isFolder(path: string): Promise<boolean> {
  return (await stat(path).catch(() => undefined))?.isDirectory() ?? false;
}
