import { MODULE_TYPES_FILE } from '../../../util/ansible-program.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { type Computed, cached } from '../catalog/cache.ts';
import { foldersBelow } from '../catalog/folders.ts';
import { askAnsible, surroundings } from '../catalog/python.ts';
import { modulesIn } from '../types/types-text.ts';

/** The modules of the user's Ansible; none without it. */
export function installedModules(): readonly string[] {
  return orUndefined(() => moduleNames(foldersBelow(process.cwd()))) ?? [];
}

/** The modules whose types the project has. */
export function addedModules(): readonly string[] {
  return orUndefined(() => [...modulesIn(MODULE_TYPES_FILE).keys()]) ?? [];
}

const LIST = `
from glob import escape, glob

def answer(_):
    roots = [os.path.join(root, 'ansible_collections') for root in AnsibleCollectionConfig.collection_paths]
    spaces = [space for root in roots for space in glob(escape(root) + '/*/')]
    folders = {path: '.'.join(path.split('/')[-4:-2]) + '.' for space in spaces for path in glob(escape(space) + '*/plugins/modules')}
    for path in loader.module_loader._get_paths_with_context():
        folders[path.path] = 'ansible.builtin.' if path.internal else ''
    names = {prefix + os.path.basename(file)[:-3] for path, prefix in folders.items() for file in glob(escape(path) + '/[!_]*.py')}
    return {'value': sorted(names), 'watched': constants.COLLECTIONS_PATHS + roots + spaces + list(folders)}
`;

/** The names of all installed modules. @throws PlayError `input` */
function moduleNames(folders: readonly string[]): readonly string[] {
  return cached(
    ['names', surroundings(folders)],
    () => askAnsible(LIST, null, folders) as Computed<string[]>,
  );
}
