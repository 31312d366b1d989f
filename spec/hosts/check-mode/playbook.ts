import type { Play, Playbook } from '../../../lib/model/play.ts';
import { defineRole } from '../../../lib/model/role.ts';
import type { Handler, Task, TaskOptions } from '../../../lib/model/task.ts';
import { localFile } from '../../../lib/tasks/files/support/checksum.ts';
import * as types from '../../../lib/tasks/index.ts';
import { Secret } from '../../../lib/util/secrets/secret.ts';
import { type Script, sh } from '../../../lib/util/sh.ts';
import type { Case, TaskCase } from './case.ts';
import { LOCAL, ROOT } from './world.ts';

type Make = (want: never, options?: TaskOptions) => Task;
const MAKERS: Readonly<Record<string, Make>> = {
  action: types.action,
  archive: (want: Omit<types.ArchiveWant, 'sha256'>, options) => types.archive(summed(want), options),
  check: ({ that, probe }: { readonly that: string; readonly probe: Script }, options) =>
    types.check({ that, probe, holds: ({ code }) => code === 0 || `exit code ${code}` }, options),
  command: types.command,
  directory: types.directory,
  download: (want: Omit<types.DownloadWant, 'sha256'>, options) => types.download(summed(want), options),
  file: types.file,
  flushHandlers: (_: unknown, options) => types.flushHandlers(options),
  group: types.group,
  line: types.line,
  link: types.link,
  packages: types.packages,
  service: types.service,
  sysctl: types.sysctl,
  until: ({ that, probe }: { readonly that: string; readonly probe: Script }, options) =>
    types.until({ that, probe, holds: ({ code }) => code === 0 || `exit code ${code}`, within: 1 }, options),
  user: types.user,
};
/** Arguments that are scripts. */
const SCRIPTS = new Set(['run', 'unless', 'probe']);

/** The playbook of a case: a role with two steps, the play's own tasks, and a second play. */
export function playbookOf({ tasks }: Case, folder: string): Playbook {
  const at = (stage: number) =>
    tasks.filter((task) => task.stage === stage).map((task) => made(task, folder));
  const role = defineRole({
    name: 'case',
    description: 'the first tasks of a case',
    prefix: 'case_',
    vars: { type: 'object', additionalProperties: false, properties: {} },
    steps: [() => () => at(0), () => () => at(1)],
  });
  const plays: readonly Play[] = [
    { name: 'first', hosts: 'all', roles: [role()], tasks: at(2) },
    { name: 'second', hosts: 'all', tasks: at(3) },
  ];
  return { plays };
}

/** @throws Error for invalid arguments */
export function made({ type, want, notify, tags, as }: TaskCase, folder: string): Task {
  const make = MAKERS[type];
  if (make === undefined) throw new Error(`no task type ${type}`);
  const options: TaskOptions = {
    ...(notify ? { notify: notify.map(handler) } : {}),
    ...(tags ? { tags } : {}),
    ...(as ? { as } : {}),
  };
  const given = Object.entries(want).map(([name, value]) => [
    name,
    SCRIPTS.has(name) ? script(String(value)) : revived(value, folder),
  ]);
  return make(Object.fromEntries(given) as never, options);
}

/** `restart case1`, or any other name, which only writes a line. */
function handler(name: string): Handler {
  const [verb, unit] = name.split(' ');
  if (verb === 'restart' && unit !== undefined) return types.restart(unit);
  if (verb === 'reload' && unit !== undefined) return types.reload(unit);
  return { name, script: sh`echo ${name} >>${`${ROOT}/handled`}` };
}

function revived(value: unknown, folder: string): unknown {
  if (typeof value === 'string') return value.replace(LOCAL, folder);
  if (Array.isArray(value)) return value.map((each) => revived(each, folder));
  if (typeof value !== 'object' || value === null) return value;
  if ('secret' in value) return new Secret(String(value.secret));
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, revived(each, folder)]));
}

/** Adds the checksum of a local source. */
function summed<W extends { readonly source: types.ArchiveWant['source'] }>(
  want: W,
): W & { readonly sha256: string } {
  return { ...want, sha256: 'path' in want.source ? localFile(want.source.path).sha256 : '' };
}

/** Code of the shell, without quotes around it. */
function script(text: string): Script {
  return sh(Object.assign([text], { raw: [text] }));
}

/** Whether all tasks accept their arguments, and the selected tags exist. */
export function isValid({ tasks, tags = [], skipTags = [] }: Case, folder: string): boolean {
  const known = tasks.flatMap((task) => task.tags ?? []);
  if (![...tags, ...skipTags].every((tag) => known.includes(tag))) return false;
  try {
    for (const task of tasks) made(task, folder);
    return true;
  } catch {
    return false;
  }
}
