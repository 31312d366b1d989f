import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findFile, parseFile } from '../../../inventory/ansible-cfg/file.ts';
import { SettingReader, shortPath, word } from '../../../inventory/ansible-cfg/reader.ts';
import { isTemplate } from '../../../inventory/vars/templates.ts';
import type { CallHost, CallMode } from '../../../model/call.ts';
import { inContext, type ScriptContext } from '../../../tasks/commands/script-context.ts';
import { inputError } from '../../../util/errors.ts';
import { packageRoot, refuseBundled } from '../../../util/package.ts';
import { perRun } from '../../../util/run-scope.ts';
import { type Script, sh } from '../../../util/sh.ts';
import type { Module } from '../catalog/module.ts';
import { findAnsible } from '../installation.ts';
import { corePackage, modulePackage } from './packages.ts';
import type { Separated } from './values.ts';

/** The system's own comes first: it has the libraries that packages install. */
const PYTHONS = [
  '/usr/bin/python3',
  '/usr/libexec/platform-python',
  'python3',
  ...[14, 13, 12, 11, 10, 9, 8].map((minor) => `python3.${minor}`),
];

/** All else comes on stdin, where other users can't see it. */
const START =
  'import sys; sys.path = list(filter(None, sys.path)); parts = sys.stdin.buffer.read().split(bytes(1)); exec(parts[0]); main(*parts[1:])';

/** One call of a module. The values are `{ args, env }`. */
export interface Item extends Separated {
  readonly module: Module;
  readonly python: string | undefined;
  /** The part of `env` that counts only when Python starts. */
  readonly startEnv: ScriptContext['env'];
  /** The folder of the file that makes the task. Relative paths start there if the host is the controller. */
  readonly folder: string;
}

/** The program for hosts. @throws Error in a program's bundle */
export const hostProgram: () => readonly string[] = perRun(() => {
  refuseBundled();
  return ['runner.py', 'cache.py', 'arguments.py'].map((name) =>
    readFileSync(join(packageRoot, 'lib/extras/ansible/module/host', name), 'utf8'),
  );
});

/** The script that runs modules with one Python. */
export function modulesScript(items: readonly Item[], mode: CallMode): Script {
  const packages = [corePackage(), ...items.map(({ module }) => modulePackage(module))];
  const isLocal = mode.host?.variable('ansible_connection') === 'local';
  const request = {
    core: corePackage().key,
    check: mode.isCheck,
    diff: mode.hasDiffs,
    seconds: mode.seconds,
    login: mode.host?.login,
    calls: items.map(({ module, data, secrets, folder }) => ({
      name: module.name,
      module: module.pythonName,
      package: modulePackage(module).key,
      folder: isLocal ? folder : undefined,
      ...data,
      secrets: secrets.map(({ path }) => path),
    })),
    packed: Object.fromEntries(
      packages.flatMap((each) => (mode.needs.includes(each.key) ? [[each.key, each.packed()]] : [])),
    ),
  };
  const secrets = items.flatMap((item) => item.secrets.map(({ secret }) => secret));
  const [python, ...words] = interpreterOf(items[0]?.python, mode.host);
  const [runner = '', cache = '', withArguments = ''] = hostProgram();
  const program = mode.host ? runner + withArguments : runner;
  const start = inContext(sh`exec "$python" ${words} -c ${START}`, { env: items[0]?.startEnv });
  return sh`unset LC_ALL
for python in ${python === undefined ? PYTHONS : [python]}; do
  [ -x "$(command -v "$python")" ] || continue
  printf '%s\0' ${[program, cache, JSON.stringify(request), ...secrets]} | (
${start}
  )
  exit
done
printf '%s\n' ${`call= ${JSON.stringify({ problem: 'python', python })}`}`;
}

/**
 * The words of the Python for a module, such as `/usr/bin/env python3`, by Ansible's precedence. None if the host must search for one.
 * @param own the option of the task
 */
function interpreterOf(own: string | undefined, host: CallHost | undefined): readonly string[] {
  const given = own ?? host?.variable('ansible_python_interpreter') ?? undefined;
  if (given !== undefined || host === undefined) return wordsOf(given ?? '');
  // Ansible's own Python has the libraries that were installed for its modules, such as those of a cloud.
  return host.isController ? [findAnsible().python] : wordsOf(configured() ?? '');
}

/** It is no variable of the inventory, as in Ansible: templates and roles don't see it. */
const configured = perRun(() => {
  const around = { cwd: process.cwd(), env: process.env };
  const found = findFile(around, () => {});
  const reader = new SettingReader(found ? parseFile(found.text, shortPath(found.file)) : new Map(), around);
  return reader.read('defaults.interpreter_python ANSIBLE_PYTHON_INTERPRETER', (setting) => {
    if (!isTemplate(setting.text)) return word(setting);
    throw inputError(`${setting.name} has a template, which ts-play does not evaluate there`, {
      where: setting.place,
      next: 'write a literal path, or set ansible_python_interpreter in the inventory',
    });
  });
});

function wordsOf(given: unknown): readonly string[] {
  if (typeof given !== 'string')
    throw new Error('ansible_python_interpreter must be a path, such as /usr/bin/python3');
  return /^auto(?:_legacy)?(?:_silent)?$/.test(given) ? [] : given.split(/\s+/).filter(Boolean);
}
