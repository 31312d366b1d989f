import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { inputError } from '../../util/errors.ts';
import { packageRoot, version } from '../../util/package.ts';
import { schemaOfInventory, schemaOfVars } from '../schema/inventory-schema.ts';
import { usedBy } from '../schema/project-schema.ts';
import { type Project, projectFiles } from './files.ts';
import { ownSource } from './own-source.ts';

const SCHEMAS = ['inventory.schema.json', 'vars.schema.json'] as const;

/**
 * Writes a new project into a folder.
 * @returns the paths of its files, relative to the folder
 * @throws PlayError `input` if one of them exists; then nothing is written
 */
export async function writeProject(given: string, project: Project): Promise<readonly string[]> {
  const folder = resolve(given);
  // Packing takes seconds, so most conflicts are reported before it.
  refuseExisting(given, [...Object.keys(projectFiles(nameFor(folder), '', project)), ...SCHEMAS]);
  const own = await ownSource(packageRoot, version());
  const files = { ...projectFiles(nameFor(folder), own.dependency, project), ...own.files };
  const paths = [...Object.keys(files), ...SCHEMAS];
  refuseExisting(given, paths);
  for (const [path, text] of Object.entries(files))
    await write(join(folder, path), text, path in (project.privateFiles ?? {}));
  const used = await usedBy([join(folder, 'site.ts')]);
  const schemas = [schemaOfInventory(used), schemaOfVars(used)];
  for (const [index, path] of SCHEMAS.entries())
    await write(join(folder, path), `${JSON.stringify(schemas[index], undefined, 2)}\n`);
  return paths;
}

/** Creates a file and its directory. */
export async function write(path: string, text: string | Buffer, isPrivate = false): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  // Also refuses a file that was created in the meantime.
  await writeFile(path, text, { flag: 'wx', mode: isPrivate ? 0o600 : 0o666 });
}

/** A name that npm accepts. */
export function nameFor(folder: string): string {
  const name = basename(folder)
    .toLowerCase()
    .replaceAll(/[^a-z0-9-]+/g, '-')
    .replaceAll(/^-+|-+$/g, '');
  return name === '' || name === 'ts-play' ? 'site' : name;
}

function refuseExisting(directory: string, paths: readonly string[]): void {
  const existing = paths.filter((path) => existsSync(join(directory, path)));
  if (existing.length === 0) return;
  throw inputError(
    `the directory has ${existing.length === 1 ? 'a file' : 'files'} that would be overwritten`,
    {
      where: { file: directory },
      why: existing.join('\n'),
      next: 'use another directory: ts-play init my-site',
    },
  );
}
