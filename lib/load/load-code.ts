import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { loadStaleModules } from '../extras/ansible/index.ts';
import { rolesWithFiles } from '../model/role-source.ts';
import { defaultCacheDir } from '../run/options.ts';
import { MODULE_TYPES_FILE } from '../util/ansible-program.ts';
import { refuseBundled } from '../util/package.ts';
import { tsconfigFor } from '../util/tsconfig/read.ts';
import { workingDirectory } from '../util/working-directory.ts';
import { importCode, isSyntaxError, isTypeScript } from './import-code.ts';
import { loader } from './loader.ts';
import type { MisspeltVar } from './misspelt-vars.ts';
import { typeCheck } from './type-check.ts';
import { isTypeCheckOn } from './type-check-switch.ts';
import { rolesDefinedIn, varTypes } from './var-types.ts';

/**
 * The default export of a TypeScript or JavaScript file that is no playbook. Its types are checked.
 * @param what what the file is, for errors
 * @throws PlayError `input`
 */
export async function loadCode(path: string, what: string): Promise<unknown> {
  const cacheDir = defaultCacheDir();
  const { exported } = await withTypes(path, cacheDir, importCode(path, what, cacheDir));
  return exported;
}

/**
 * Waits until a file is loaded, then checks its types and those of the files that it imports.
 * @param misspelt variables that the loaded code sets and that no role has
 * @throws PlayError `input`
 */
export async function withTypes<T extends { readonly files: readonly string[] }>(
  path: string,
  cacheDir: string,
  loading: Promise<T>,
  misspelt: (loaded: T) => readonly MisspeltVar[] = () => [],
): Promise<T> {
  const loaded = await loading.catch(async (thrown: unknown) => {
    refuseBundled();
    // The type checker explains a misspelt name better than the error that it causes.
    if (isTypeCheckOn() && isTypeScript(path) && !isSyntaxError((thrown as Error).cause)) {
      const roles = [...rolesWithFiles().values()].filter(({ folder }) => existsSync(folder));
      const declared = [...(await varTypes(path, roles, cacheDir)), ...(await moduleTypes(path, [path]))];
      await typeCheck([path, ...declared], cacheDir, [], (await tsconfigFor(path)).tsconfig);
    }
    throw thrown;
  });
  if (!isTypeCheckOn()) return loaded;
  const { tsconfig } = await tsconfigFor(path);
  const typed = loaded.files.filter(isTypeScript);
  const vars = typed.length === 0 ? [] : await varTypes(path, rolesDefinedIn(loaded.files), cacheDir);
  await typeCheck(
    [...typed, ...vars, ...(await moduleTypes(path, typed))],
    cacheDir,
    misspelt(loaded),
    tsconfig,
  );
  return loaded;
}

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
