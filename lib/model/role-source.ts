// What a role has besides its schema. It is plain data: the engine may be another copy of the library.

import { existsSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { counterpartOf, recordCaller } from '../util/files/build-folders.ts';
import { sharedValue } from '../util/shared.ts';
import { workingDirectory } from '../util/working-directory.ts';

/**
 * YAML files of variables, in order: a later one overrides an earlier one. A path may contain Jinja. Of an inner list only the
 * first file that exists is read; `false` at its end allows that none does.
 */
export type VarsFiles = string | readonly (string | readonly (string | false)[])[];

/** Absolute paths, of which the first that exists is read. */
export type FileChoice = readonly (string | false)[];

/** Where a role is defined, and its files of variables. */
export interface RoleSource {
  readonly name: string;
  /** The call of `defineRole`. */
  readonly place: { readonly file?: string; readonly line?: number };
  /** Ansible's `role_path`. */
  readonly folder: string;
  readonly files?: { readonly defaults: readonly FileChoice[]; readonly vars: readonly FileChoice[] };
  readonly hasPrefix: boolean;
  /** Whether the role has neither a schema nor values as defaults. It then sees all variables, like a role with files. */
  readonly isOpen?: boolean;
  /** @internal Set for the `varsFiles` of a play. */
  readonly kind?: 'play';
}

/** The folder and the files of a role. Paths are relative to the file that defines it. */
export function locate(
  file: string | undefined,
  defaults: VarsFiles | undefined,
  vars: VarsFiles | undefined,
): Pick<RoleSource, 'folder' | 'files'> {
  const own =
    file === undefined ? workingDirectory() : folderWith([defaults ?? [], vars ?? []].flat(2), file);
  if (defaults === undefined && vars === undefined) return { folder: own };
  const choices = (files: VarsFiles = []) =>
    [files].flat().map((each) => [each].flat().map((path) => path && resolve(own, path)));
  const files = { defaults: choices(defaults), vars: choices(vars) };
  const [first] = [...files.defaults, ...files.vars].flat();
  const folder = (first && roleFolderOf(first)) || own;
  const main = ['main.yml', 'main.yaml', 'main.json', 'main'].map((name) => resolve(folder, 'vars', name));
  return { folder, files: { ...files, vars: [[...main, false], ...files.vars] } };
}

/** The folder of a file, or its source or output folder if only that has one of the paths. */
export function folderWith(paths: readonly (string | false)[], file: string): string {
  recordCaller(file);
  // For a path with Jinja, the folder before the first expression is tested.
  const hasOne = (folder: string): boolean =>
    paths.some((path) => path && existsSync(resolve(folder, path.replace(/[^/]*\{[{%].*/s, ''))));
  const own = dirname(file);
  const other = paths.length === 0 || hasOne(own) ? undefined : counterpartOf(own);
  return other !== undefined && hasOne(other) ? other : own;
}

/** The folder above `defaults/main.yml`, `defaults/main/a.yml` or `vars/Debian.yml`. */
function roleFolderOf(path: string): string | undefined {
  const found = [path, dirname(path), dirname(dirname(path))].find((each) =>
    ['defaults', 'vars'].includes(basename(each)),
  );
  return found && dirname(found);
}

/** The roles with files of variables that the process has defined, by their file and name. Their types are generated. */
export function rolesWithFiles(): Map<string, RoleSource> {
  return sharedValue('roles-with-files.1', () => new Map());
}
