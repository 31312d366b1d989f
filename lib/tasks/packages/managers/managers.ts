import { lines, type Script, sh } from '../../../util/sh.ts';
import { apt } from './apt.ts';
import type { Manager, ManagerName } from './manager.ts';
import { rpm } from './rpm.ts';

/** In the order in which they are looked for on a host: the first one is used. */
export const MANAGERS: readonly ManagerName[] = ['apt', 'dnf', 'yum'];

/** The program of each package manager. */
export const PROGRAMS: Readonly<Record<ManagerName, string>> = { apt: 'apt-get', dnf: 'dnf', yum: 'yum' };

export function managerOf(name: ManagerName): Manager {
  return name === 'apt' ? apt : rpm(name);
}

/** Prints the name of the first manager that the host has, and runs the script for it. */
export function withManager(script: (name: ManagerName) => Script, only?: ManagerName): Script {
  return lines(
    ...(only ? [only] : MANAGERS).map(
      (name, i) => sh`${i === 0 ? sh`if` : sh`elif`} command -v ${PROGRAMS[name]} >/dev/null 2>&1; then
echo ${`manager|${name}`}
${script(name)}`,
    ),
    sh`else echo 'manager|none'; fi`,
  );
}

/** Reads the first line of {@link withManager}. Throws if the host has no manager. */
export function managerIn(stdout: string, only?: ManagerName): ManagerName {
  const manager = MANAGERS.find((name) => stdout.startsWith(`manager|${name}`));
  if (!manager)
    throw new Error(`the host has no package manager: ${only ?? 'apt-get, dnf or yum'} is missing`);
  return manager;
}
