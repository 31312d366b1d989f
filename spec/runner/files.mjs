// @ts-check
// Finds spec files. The runner names each one by the path of its source, relative to the root of the clone.
import { readdirSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = join(fileURLToPath(import.meta.url), '../../..');

/** @param {string} source */
export const compiledPath = (source) => join(root, 'dist', source.replace(/\.ts$/, '.js'));

/** @param {string} compiled */
export const sourcePath = (compiled) => relative(join(root, 'dist'), compiled).replace(/\.js$/, '.ts');

/** @param {string} source */
export const specName = (source) => basename(source, '.spec.ts');

/** @param {string} source */
export const needsHosts = (source) => source.startsWith('spec/hosts/');

/** All specs that were compiled. */
export function specFiles() {
  const directory = join(root, 'dist/spec');
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.spec.js'))
    .map((file) => sourcePath(join(directory, file)))
    .sort();
}
