import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

/** What `ts-play types` writes. */
export const TYPES_FILE = 'ts-play-vars.d.ts';

/** The file of types that a playbook has: in its folder, or in the one above. */
export function findTypesFile(playbookFolder: string | undefined): string | undefined {
  if (playbookFolder === undefined) return undefined;
  return ['.', '..'].map((folder) => resolve(playbookFolder, folder, TYPES_FILE)).find(existsSync);
}
