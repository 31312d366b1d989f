import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { loadStaleModules } from '../extras/ansible/index.ts';
import { MODULE_TYPES_FILE } from '../util/ansible-program.ts';
import { workingDirectory } from '../util/working-directory.ts';
import { loader } from './loader.ts';

/**
 * The file with the types of Ansible's modules for the check of a playbook; none if its files use no module. Tells the user if
 * it is stale.
 */
export async function moduleTypes(playbook: string, files: readonly string[]): Promise<readonly string[]> {
  const folders = [resolve(playbook, '..'), resolve(playbook, '../..'), workingDirectory()];
  const file = folders.map((folder) => resolve(folder, MODULE_TYPES_FILE)).find(existsSync);
  const usesModules = (each: string) => /\b[aA]nsibleModule/.test(readFileSync(each, 'utf8'));
  if (file === undefined || !files.some(usesModules)) return [];
  const stale = (await loadStaleModules())(file);
  if (stale !== undefined) loader().notice(stale);
  return [file];
}
