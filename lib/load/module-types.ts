import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { findModuleTypes } from '../extras/ansible/types/types-file.ts';
import { loader } from './loader.ts';

/**
 * The file with the types of Ansible's modules for the check of a playbook; none if its files use no module. Tells the user if
 * it is stale.
 */
export async function moduleTypes(playbook: string, files: readonly string[]): Promise<readonly string[]> {
  const file = findModuleTypes(dirname(playbook));
  const usesModules = (each: string) => /\b[aA]nsibleModule/.test(readFileSync(each, 'utf8'));
  if (file === undefined || !files.some(usesModules)) return [];
  const { staleModules } = await import('../extras/ansible/types/types-text.ts');
  const stale = staleModules(file);
  if (stale !== undefined) loader().notice(stale);
  return [file];
}
