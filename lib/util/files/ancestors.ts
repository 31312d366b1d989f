import { dirname } from 'node:path';

/** An absolute folder and the folders above it, nearest first. */
export function ancestors(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...ancestors(dirname(folder))];
}
