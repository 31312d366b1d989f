import { readFileSync } from 'node:fs';
import { inputError } from '../../../util/errors.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { perRun } from '../../../util/run-scope.ts';
import { type Computed, recall, store } from './cache.ts';
import { DESCRIBE } from './describe-script.ts';
import { projectFolders } from './folders.ts';
import type { Module, Problem } from './module.ts';
import { askAnsible, surroundings } from './python.ts';
import { refusal } from './refusal.ts';

const NAME = /^[\w-]+(?:\.[\w-]+)*$/;

/** The answers of this run, by folders and name. */
const answers = perRun(() => new Map<string, Module | Problem>());
const foldersOfFiles = perRun(() => new Map<string | undefined, readonly string[]>());

/**
 * The module that Ansible would run for a name.
 * @param callerFile the file that makes the task: `library` and `collections` beside and above it count
 * @throws PlayError `input` if there is none, or if it can't run on a host by itself
 */
export function resolveModule(name: string, callerFile?: string): Module {
  const folders = foldersOfFiles().getOrInsertComputed(callerFile, projectFolders);
  return resolveIn(folders, name, () => namesIn(callerFile));
}

/**
 * The same in these folders of the project.
 * @param others names that will be needed, too: if Ansible has to be started, it answers for all
 */
export function resolveIn(folders: readonly string[], name: string, others: () => readonly string[]): Module {
  if (typeof name !== 'string' || !NAME.test(name)) {
    throw inputError(`${JSON.stringify(name)} is not the name of a module`, {
      next: 'write it as in community.general.ini_file',
    });
  }
  const found = known(folders, name) ?? ask(folders, name, others());
  if ('problem' in found) throw refusal(name, found);
  return found;
}

function known(folders: readonly string[], name: string): Module | Problem | undefined {
  const id = JSON.stringify([folders, name]);
  const found = answers().get(id) ?? recall<Module>(keyOf(folders, name));
  if (found !== undefined) answers().set(id, found);
  return found;
}

function ask(folders: readonly string[], name: string, others: readonly string[]): Module | Problem {
  const names = [...new Set([name, ...others])].filter((each) => NAME.test(each) && !known(folders, each));
  const replies = askAnsible(DESCRIBE, names, folders) as readonly (Computed<Module> | Problem)[];
  for (const [index, reply] of replies.entries()) {
    const asked = names[index] ?? '';
    const found = 'problem' in reply ? reply : store(keyOf(folders, asked), reply);
    answers().set(JSON.stringify([folders, asked]), found);
  }
  return known(folders, name) ?? { problem: 'unknown', name };
}

function keyOf(folders: readonly string[], name: string): unknown {
  return ['module', name, surroundings(folders)];
}

/** The modules that a file names literally. */
function namesIn(file: string | undefined): readonly string[] {
  const source = orUndefined(() => readFileSync(file ?? '', 'utf8')) ?? '';
  return [...source.matchAll(/\bansibleModule\(\s*['"`]([\w.]+)['"`]/g)].flatMap(([, name]) => name ?? []);
}
