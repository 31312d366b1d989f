import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CallMode } from '../../../model/call.ts';
import { inContext, type ScriptContext } from '../../../tasks/commands/script-context.ts';
import { packageRoot, refuseBundled } from '../../../util/package.ts';
import { perRun } from '../../../util/run-scope.ts';
import { type Script, sh } from '../../../util/sh.ts';
import type { Module } from '../catalog/module.ts';
import { interpreterOf } from './interpreter.ts';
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
