import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageFolders } from '../util/tsconfig/compiler.ts';
import type { Tsconfig } from '../util/tsconfig/read.ts';

const PACKAGE_IMPORT = /\b(?:from|import|require)\s*\(?\s*['"](((?:@[\w.-]+\/)?\w[\w.-]*)(?:\/[^'"]*)?)['"]/g;

/** A warning for each import of these loaded files in which an alias has replaced an installed package. */
export function shadowedPackages({ path, aliases }: Tsconfig, files: readonly string[]): readonly string[] {
  const patterns = Object.keys(aliases).filter((pattern) => pattern !== '*');
  const imports = files.flatMap((file) => [...readFileSync(file, 'utf8').matchAll(PACKAGE_IMPORT)]);
  const folders = packageFolders(dirname(path));
  return imports.flatMap(([, specifier = '', name = '']) => {
    const installed = folders.map((folder) => join(folder, name)).find(existsSync);
    if (installed === undefined) return [];
    // In a workspace, the alias leads to the sources of the same package.
    const own = join(realpathSync(installed), '/');
    const isReplacement = (target: string) =>
      files.some((file) => file.startsWith(target) && !file.startsWith(own));
    const pattern = patterns.find((each) => {
      const [prefix = '', suffix] = each.split('*');
      const isMatch = suffix === undefined ? specifier === each : specifier.startsWith(prefix);
      return (
        isMatch &&
        aliases[each]?.some((target) => isReplacement(target.replace('*', specifier.slice(prefix.length))))
      );
    });
    return pattern === undefined
      ? []
      : `the alias "${pattern}" of ${path} replaces the installed package ${name}: rename the alias, or remove the package`;
  });
}
