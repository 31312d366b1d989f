import { type Dirent, readdirSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { expandHome } from '../../util/files/home.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { playbooksIn } from '../project/playbooks.ts';

/** Files and folders whose path begins with a text. A folder ends with `/`. */
export function filesFor(start: string): readonly string[] {
  const { folder, real, name: begun } = splitPath(start);
  return (orUndefined(() => readdirSync(real, { withFileTypes: true })) ?? [])
    .filter(({ name }) => name.startsWith(begun) && (begun !== '' || !name.startsWith('.')))
    .map((entry) => `${folder}${entry.name}${isFolder(entry, real) ? '/' : ''}`);
}

/** The same for playbooks, and for folders that may contain some. */
export function playbooksFor(start: string): readonly string[] {
  const { folder, real } = splitPath(start);
  const playbooks = playbooksIn(real, '.').map((name) => folder + name);
  const folders = filesFor(start).filter((path) => path.endsWith('/') && basename(path) !== 'node_modules');
  return [...playbooks, ...folders].filter((path) => path.startsWith(start));
}

/** The folder as it was typed, its real path, and the beginning of a name in it. */
function splitPath(start: string) {
  const folder = start.slice(0, start.lastIndexOf('/') + 1);
  const real = resolve(expandHome(folder) || '.');
  return { folder, real, name: start.slice(folder.length) };
}

function isFolder(entry: Dirent, folder: string): boolean {
  if (!entry.isSymbolicLink()) return entry.isDirectory();
  return statSync(join(folder, entry.name), { throwIfNoEntry: false })?.isDirectory() ?? false;
}
