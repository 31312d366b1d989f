// @ts-check
// Keeps the declarations that no export needs out of the package. npm's time to pack and unpack depends on the number of files.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { namesFor } from './bundle.mjs';

const COMMENT = /^\s*\/\*[\s\S]*?\*\//gm;
const RELATIVE_IMPORT = /\b(?:from |import[ (]|module )["'](\.\.?\/[^"']+)\.[jt]s["']/g;

/**
 * Lists the private declarations in `.npmignore` files. They are not deleted, because an incremental build would not restore them.
 * @param {string} root
 */
export function ignorePrivateTypes(root) {
  const needed = new Set(exportedTypes(root));
  for (const file of needed)
    for (const [, path] of readFileSync(file, 'utf8').replace(COMMENT, '').matchAll(RELATIVE_IMPORT))
      needed.add(join(dirname(file), `${path}.d.ts`));
  for (const path of needed) needed.add(dirname(path));
  for (const directory of ['dist/lib', 'dist/roles']) writeIgnoreFiles(join(root, directory), needed);
}

/** @param {string} root @returns {string[]} */
function exportedTypes(root) {
  /** @type {{ exports: Record<string, { types?: string }> }} */
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return Object.values(exports)
    .flatMap(({ types }) => types ?? [])
    .flatMap((types) => namesFor(root, types).map((name) => join(root, types.replace('*', name))));
}

/** @param {string} directory @param {ReadonlySet<string>} needed */
function writeIgnoreFiles(directory, needed) {
  // The bundle has the code. A pattern in package.json would be slow, because npm 12 makes a rule for each match.
  let rules = '*.js\n*.map\n';
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    if (needed.has(path)) {
      if (entry.isDirectory()) writeIgnoreFiles(path, needed);
    } else if (entry.isDirectory() || path.endsWith('.d.ts')) rules += `/${entry.name}\n`;
  }
  writeFileSync(join(directory, '.npmignore'), rules);
}
