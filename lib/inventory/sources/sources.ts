import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { inputError } from '../../util/errors.ts';
import { isFolder } from '../../util/files/folders.ts';
import { isHostList } from './host-list.ts';

/** What Ansible ignores in a folder of inventories: hidden files and folders of variables. */
const IGNORED = /^\.|^(?:host_vars|group_vars|vars_plugins)$/;
/** Files of other kinds, unless `ansible.cfg` has its own list. */
const SUFFIXES = '~ .pyc .pyo .swp .bak .rpm .md .txt .rst .orig .cfg .retry'.split(' ');
/** TypeScript's declarations contain no code. */
const DECLARATIONS = /\.d\.[cm]?ts$/;

/** What one `-i` names. */
export interface Source {
  readonly given: string;
  /** The files to read, in order; undefined for a list of hosts. */
  readonly files?: readonly string[];
  /** Where `group_vars` and `host_vars` are; undefined for a list of hosts. */
  readonly folder?: string;
}

/**
 * Finds the files of an `-i`: the file itself, or the files of a folder and its subfolders, by name.
 * @throws PlayError `input` for a folder without inventories
 */
export async function findSource(given: string, ignored: readonly string[] = SUFFIXES): Promise<Source> {
  if (isHostList(given)) return { given };
  if (!(await isFolder(given))) return { given, files: [given], folder: dirname(given) };
  const files = await filesIn(given, ignored);
  if (files.length > 0) return { given, files, folder: given };
  const names = await readdir(given);
  throw inputError(`the directory "${given}" contains no inventory`, {
    where: { file: given },
    why: names.length === 0 ? 'it is empty' : `these names are ignored, as in Ansible: ${names.join(', ')}`,
    next: 'name the file itself with -i, or give it another suffix, such as .yml',
  });
}

/** Whether an entry of an inventory directory is read. */
export function isInventoryName(name: string, ignored: readonly string[] = SUFFIXES): boolean {
  return !IGNORED.test(name) && !DECLARATIONS.test(name) && !ignored.some((end) => name.endsWith(end));
}

async function filesIn(folder: string, ignored: readonly string[]): Promise<readonly string[]> {
  const names = (await readdir(folder)).filter((name) => isInventoryName(name, ignored));
  const found = await Promise.all(
    names.sort().map(async (name) => {
      const path = join(folder, name);
      return (await isFolder(path)) ? filesIn(path, ignored) : [path];
    }),
  );
  return found.flat();
}
