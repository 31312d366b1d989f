// A host gets two packages for a module: Ansible's `module_utils`, which all share, and the module with its other imports.

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { deflateSync } from 'node:zlib';
import { perRun } from '../../../util/run-scope.ts';
import type { Module } from '../catalog/module.ts';
import { findAnsible } from '../installation.ts';
import { type Files, filesOf } from './utilities.ts';

/** Python files that a host keeps in one folder. */
export interface Package {
  /** The hash of the files, and the name of the folder. */
  readonly key: string;
  /** The files for host/cache.py. */
  packed(): string;
}

const ofModules = perRun(() => new Map<Module, Package>());

/** All of `module_utils`, so that a module also finds what it imports by a computed name. */
export const corePackage: () => Package = perRun(() => {
  const folder = join(findAnsible().package, 'module_utils');
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.py'),
  );
  const files = names.map(
    (name) => [`ansible/module_utils/${name}`, readFileSync(join(folder, name), 'latin1')] as const,
  );
  return packageOf(new Map([...files, ['ansible/__init__.py', versionLines()]]));
});

/** @throws PlayError `input` if the module needs a collection that is not installed */
export function modulePackage(module: Module): Package {
  return ofModules().getOrInsertComputed(module, () => {
    // A module that starts itself again in another Python passes on only this folder.
    const extend = (path: string) =>
      `import os\n__path__.append(os.path.join(__path__[0], '${'../'.repeat(path.split('/').length + 1)}${corePackage().key}/${path}'))\n`;
    const files = filesOf(module)
      .set('ansible/__init__.py', extend('ansible') + versionLines())
      .set('ansible/module_utils/__init__.py', extend('ansible/module_utils'));
    return packageOf(files);
  });
}

function versionLines(): string {
  return `__version__ = '${findAnsible().version}'\n__author__ = 'Ansible, Inc.'\n`;
}

function packageOf(files: Files): Package {
  for (const path of [...files.keys()])
    for (let folder = dirname(path); folder !== '.'; folder = dirname(folder))
      if (!files.has(`${folder}/__init__.py`)) files.set(`${folder}/__init__.py`, '');
  const sorted = [...files].sort(([a], [b]) => (a < b ? -1 : 1));
  const hash = createHash('sha256');
  for (const [path, text] of sorted) hash.update(`${path}\0${text.length}\0`).update(text, 'latin1');
  let packed: string | undefined;
  return {
    key: hash.digest('hex').slice(0, 32),
    packed: () => (packed ??= deflateSync(JSON.stringify(Object.fromEntries(sorted))).toString('base64')),
  };
}
