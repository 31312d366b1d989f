import { foldersBelow } from '../catalog/folders.ts';
import { moduleNames } from '../catalog/names.ts';
import { MODULE_TYPES_FILE } from '../types/types-file.ts';
import { modulesIn } from '../types/types-text.ts';

/** The modules of the user's Ansible; none without it. */
export function installedModules(): readonly string[] {
  return orNone(() => moduleNames(foldersBelow(process.cwd())));
}

/** The modules whose types the project has. */
export function addedModules(): readonly string[] {
  return orNone(() => [...modulesIn(MODULE_TYPES_FILE).keys()]);
}

function orNone(names: () => readonly string[]): readonly string[] {
  try {
    return names();
  } catch {
    return [];
  }
}
