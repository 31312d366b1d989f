// Finds the `module_utils` that a module imports, where Ansible would.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { inputError } from '../../../util/errors.ts';
import { perRun } from '../../../util/run-scope.ts';
import { checkYamlLimits } from '../../../util/yaml-limits.ts';
import type { Module } from '../catalog/module.ts';
import { findAnsible } from '../installation.ts';

const UTILITY = /^(?:ansible|ansible_collections\.(\w+\.\w+)\.plugins)\.module_utils(?:\.(.+))?$/;

/** The texts of files by their relative paths, with one character for each byte. */
export type Files = Map<string, string>;

/** Where the utilities of one collection, or those of `ansible.module_utils`, are. */
interface Home {
  readonly folders: readonly string[];
  /** The file with its redirects. */
  readonly routing: string;
}

type Redirects = Readonly<Record<string, { readonly redirect?: string } | undefined>>;

const routings = perRun(() => new Map<string, Redirects>());

/**
 * The module, and all that it imports of collections and of the project.
 * @throws PlayError `input` if it needs a collection that is not installed
 */
export function filesOf(module: Module): Files {
  const files: Files = new Map();
  const seen = new Set<string>();
  const core = join(findAnsible().package, 'module_utils');
  const add = (name: string, source: string, isPackage: boolean) => {
    files.set(`${name.replaceAll('.', '/')}${isPackage ? '/__init__' : ''}.py`, source);
    for (const each of importsOf(source, isPackage ? name : parentOf(name))) {
      visit(each.name, each.isOptional, true);
      // Most members are functions, for which the redirects need not be read.
      for (const member of each.members)
        visit(`${each.name}.${member}`, true, each.name.endsWith('.module_utils'));
    }
  };
  const visit = (name: string, isOptional: boolean, mayRedirect: boolean) => {
    const [isUtility, collection, rest = ''] = UTILITY.exec(name) ?? [];
    if (!isUtility || seen.has(name) || name === 'ansible.module_utils') return;
    const home = homeOf(module, collection, isOptional);
    if (home === undefined) return;
    seen.add(name);
    visit(parentOf(name), true, false);
    const file = fileIn(home.folders, rest);
    if (file !== undefined) return add(name, readFileSync(file, 'latin1'), file.endsWith('/__init__.py'));
    if (!mayRedirect || (collection === undefined && isInCore(core, rest))) return;
    const [namespace, other, ...path] = redirectsIn(home.routing)[rest]?.redirect?.split('.') ?? [];
    if (namespace === undefined) return;
    const prefix = `ansible_collections.${namespace}.${other}.plugins.module_utils`;
    const target = (
      namespace === 'ansible_collections' ? [namespace, other, ...path] : [prefix, ...path]
    ).join('.');
    const real = target.replace(/^ansible_collections\.ansible\.builtin\.plugins/, 'ansible');
    add(name, `import sys\nimport ${real} as real\nsys.modules[__name__] = real\n`, true);
  };
  add(module.pythonName, readFileSync(module.file, 'latin1'), false);
  return files;
}

function parentOf(name: string): string {
  return name.slice(0, name.lastIndexOf('.'));
}

function homeOf(module: Module, collection: string | undefined, isOptional: boolean): Home | undefined {
  if (collection === undefined) {
    const routing = join(findAnsible().package, 'config/ansible_builtin_runtime.yml');
    return { folders: module.moduleUtilsPaths, routing };
  }
  const folder = module.collectionPaths
    .map((path) => join(path, 'ansible_collections', ...collection.split('.')))
    .find(existsSync);
  if (folder !== undefined)
    return { folders: [join(folder, 'plugins/module_utils')], routing: join(folder, 'meta/runtime.yml') };
  if (isOptional) return undefined;
  throw inputError(`${module.name} needs the collection ${collection}`, {
    next: `install it: ansible-galaxy collection install ${collection}`,
  });
}

function fileIn(folders: readonly string[], name: string): string | undefined {
  const paths = folders.map((folder) => join(folder, ...name.split('.')));
  return paths.flatMap((path) => [`${path}/__init__.py`, `${path}.py`]).find(existsSync);
}

/** `six` makes its modules while it runs. */
function isInCore(core: string, name: string): boolean {
  return name.startsWith('six.') || fileIn([core], name) !== undefined;
}

function redirectsIn(file: string): Redirects {
  return routings().getOrInsertComputed(file, () => {
    // The whole file can have thousands of entries.
    const section = /^( +)module_utils:.*(?:\r?\n(?:\1 .*| *#.*| *$))*/m;
    const [text] = section.exec(existsSync(file) ? readFileSync(file, 'utf8') : '') ?? [];
    checkYamlLimits(text ?? '', file);
    return (text && parse(text)?.module_utils) || {};
  });
}

const FROM = /^([ \t]*)from[ \t]+([\w.]+)[ \t]+import[ \t]*(?:\(([^)]*)\)|(.*))/gm;
const IMPORT = /^([ \t]*)import[ \t]+(.*)/gm;

/** An import statement of Python. */
interface Import {
  /** The absolute name of the module or package. */
  readonly name: string;
  /** What `from` takes of it. Each may be a module, too. */
  readonly members: readonly string[];
  /** Whether it is indented, as in `try`. */
  readonly isOptional: boolean;
}

/**
 * The imports of a file. A line in a string that looks like one counts too, which only makes a package larger.
 * @param parent the package against which relative names are resolved
 */
function importsOf(source: string, parent: string): readonly Import[] {
  const code = source.replaceAll(/\\\r?\n/g, ' ').replaceAll(/#.*/g, '');
  const names = (list = '') => list.split(',').flatMap((each) => /[\w.]+/.exec(each)?.[0] ?? []);
  return [
    ...[...code.matchAll(FROM)].map(([, indent, name = '', enclosed, plain]) => ({
      name: absolute(name, parent),
      members: names(enclosed ?? plain),
      isOptional: indent !== '',
    })),
    ...[...code.matchAll(IMPORT)].flatMap(([, indent, list]) =>
      names(list).map((name) => ({ name, members: [], isOptional: indent !== '' })),
    ),
  ];
}

function absolute(name: string, parent: string): string {
  const rest = name.replace(/^\.+/, '');
  if (rest === name) return name;
  const parts = parent.split('.');
  return [...parts.slice(0, parts.length - (name.length - rest.length - 1)), rest].filter(Boolean).join('.');
}
