import { MODULE_TYPES_FILE } from '../../../util/ansible-program.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { foldersBelow } from '../catalog/folders.ts';
import { moduleNames } from '../catalog/names.ts';
import { modulesIn } from '../types/types-text.ts';

/** The modules of the user's Ansible; none without it. */
export function installedModules(): readonly string[] {
  return orUndefined(() => moduleNames(foldersBelow(process.cwd()))) ?? [];
}

/** The modules whose types the project has. */
export function addedModules(): readonly string[] {
  return orUndefined(() => [...modulesIn(MODULE_TYPES_FILE).keys()]) ?? [];
}
