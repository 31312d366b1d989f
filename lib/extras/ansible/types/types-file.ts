import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { workingDirectory } from '../../../util/working-directory.ts';

/** What `ts-play ansible add` writes. */
export const MODULE_TYPES_FILE = 'ts-play-ansible.d.ts';

/** The types of modules that a playbook has: in its folder, in the one above, or in the working directory. */
export function findModuleTypes(playbookFolder: string): string | undefined {
  const folders = [playbookFolder, resolve(playbookFolder, '..'), workingDirectory()];
  return folders.map((folder) => resolve(folder, MODULE_TYPES_FILE)).find(existsSync);
}
