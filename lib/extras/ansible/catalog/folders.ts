import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { entriesOf } from '../../../util/files/folders.ts';
import { workingDirectory } from '../../../util/working-directory.ts';

/** What Ansible looks for beside a playbook or in a role. */
const SUBFOLDERS = ['library', 'collections', 'module_utils', 'action_plugins'];

/**
 * The folders of the project that have modules or collections, nearest first: that of the file which makes the task, those above
 * it up to the top of its project, and the working directory.
 */
export function projectFolders(callerFile: string | undefined): readonly string[] {
  const cwd = workingDirectory();
  const own = callerFile === undefined ? [] : upToProject(dirname(callerFile), cwd);
  return [...new Set([...own, cwd])].filter(hasModules);
}

/** The same for all playbooks and roles of a project. */
export function foldersBelow(project: string): readonly string[] {
  const roles = entriesOf(join(project, 'roles')).map((name) => join(project, 'roles', name));
  return [project, join(project, 'playbooks'), ...roles].filter(hasModules);
}

function hasModules(folder: string): boolean {
  return SUBFOLDERS.some((name) => existsSync(join(folder, name)));
}

/** Outside of any project, only the folder itself: those above it may belong to others. */
function upToProject(start: string, cwd: string): readonly string[] {
  const folders: string[] = [];
  for (let folder = start; folder !== dirname(folder); folder = dirname(folder)) {
    folders.push(folder);
    if (folder === cwd || ['package.json', 'ansible.cfg'].some((name) => existsSync(join(folder, name))))
      return folders;
  }
  return [start];
}
