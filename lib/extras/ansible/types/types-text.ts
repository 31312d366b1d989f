// The file of types is also the list of its modules: a line before each has its name and a fingerprint of its types.

import { readFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { inputError, PlayError } from '../../../util/errors.ts';
import { Mistakes } from '../../../util/mistakes.ts';
import { sha256Of } from '../../../util/sha256.ts';
import { someOf } from '../../../util/text/some-of.ts';
import { foldersBelow } from '../catalog/folders.ts';
import type { Module } from '../catalog/module.ts';
import { resolveIn } from '../catalog/resolve.ts';
import { findAnsible } from '../installation.ts';
import { moduleText } from './module-text.ts';

const FORMAT = 1;
const HEAD = `// Written by \`ts-play ansible add\` (format ${FORMAT}). Don't edit it.
// It quotes the documentation of Ansible's modules, which has their licence.
import type { Secret } from 'ts-play';
import 'ts-play/ansible';
`;

/** The modules that a file of types has, each with its fingerprint. @throws PlayError `input` for a later format */
export function modulesIn(file: string): ReadonlyMap<string, string> {
  const text = readFileSync(file, 'utf8');
  if (Number(/\(format (\d+)\)/.exec(text)?.[1]) > FORMAT)
    throw inputError('a later version of ts-play has written these types', {
      where: { file },
      next: 'update ts-play, or delete the file and add its modules again',
    });
  const lines = text.matchAll(/^\s*\/\/ module (\S+) ([\da-f]+)\s*$/gm);
  return new Map([...lines].map(([, name = '', fingerprint = '']) => [name, fingerprint]));
}

/** The modules for a file of types, by the given names. @throws PlayError `input` with each name that is refused */
export function resolveAll(file: string, names: readonly string[]): ReadonlyMap<string, Module> {
  const folders = foldersBelow(dirname(file));
  const mistakes = new Mistakes();
  const modules = new Map<string, Module>();
  for (const name of [...new Set(names)].sort()) {
    const module = mistakes.attempt(() => resolveIn(folders, name, () => names));
    if (module) modules.set(name, module);
  }
  mistakes.refuse();
  return modules;
}

/** The text of a file of types. A module that was added under another name has its types under its real one, too. */
export function typesText(modules: ReadonlyMap<string, Module>): string {
  const members = [...modules].map(
    ([name, module]) => `// module ${name} ${fingerprintOf(name, module)}\n${moduleText(name, module)}`,
  );
  const real = new Map([...modules].map(([name, module]) => [module.name, name]));
  for (const [name, given] of real)
    if (!modules.has(name))
      members.push(`${JSON.stringify(name)}: AnsibleModules[${JSON.stringify(given)}];`);
  const body = members.join('\n').replaceAll(/^(?=.)/gm, '    ');
  return `${HEAD}\ndeclare module 'ts-play/ansible' {\n  interface AnsibleModules {\n${body}\n  }\n}\n`;
}

/** A sentence that says which types differ from the installed modules; undefined if none do. @throws PlayError `input` */
export function staleModules(file: string): string | undefined {
  const written = modulesIn(file);
  // Without Ansible, the advice would be wrong.
  findAnsible();
  const folders = foldersBelow(dirname(file));
  const isCurrent = (name: string) => {
    try {
      const module = resolveIn(folders, name, () => [...written.keys()]);
      return written.get(name) === fingerprintOf(name, module);
    } catch (thrown) {
      if (thrown instanceof PlayError) return false;
      throw thrown;
    }
  };
  const stale = [...written.keys()].filter((name) => !isCurrent(name));
  return stale.length === 0
    ? undefined
    : `the types in ${relative('.', file)} are stale for ${someOf(stale, 5)}: run ts-play ansible add`;
}

function fingerprintOf(name: string, module: Module): string {
  return sha256Of(moduleText(name, module), 12);
}
