import { basename, isAbsolute, join, resolve } from 'node:path';
import type { Definitions } from '../../../model/external.ts';
import { inputError, type Place, type PlayError } from '../../../util/errors.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { perRun } from '../../../util/run-scope.ts';
import { recall, store } from '../catalog/cache.ts';
import { askAnsible, surroundings } from '../catalog/python.ts';
import { pythonFolder } from './process.ts';

/** What is known of a role before a host is contacted. */
export interface Outline {
  readonly tasks: readonly { readonly title: string; readonly tags: readonly string[] }[];
  /** Whether a run may find further tasks. */
  readonly hasIncludes: boolean;
  readonly definitions?: readonly Definitions[] | undefined;
  /** The entry files of the ported roles that it loads, which may include itself. */
  readonly ported?: readonly string[] | undefined;
  /** All names in the files of the roles that it may load. */
  readonly words?: readonly string[];
  readonly notifies?: readonly string[];
  /** All names by which its handlers can be notified. Undefined if they are unknown. */
  readonly handlers?: readonly string[];
}

/** A role, and where to look for it. */
export interface RoleSearch {
  /** As Ansible takes it: a name or an absolute path. */
  readonly name: string;
  /** The folders of the project that may have `roles`, `library` and the like. */
  readonly folders: readonly string[];
  readonly place: Place;
}

interface Refusal extends Pick<Outline, 'definitions' | 'ported'> {
  readonly error: string;
  readonly paths: readonly string[];
}

/** For a role that can be read only with the passwords and variables of a run. */
const UNREAD: Outline = { tasks: [{ title: 'tasks of the role', tags: ['always'] }], hasIncludes: true };

const known = perRun(() => new Map<RoleSearch, Outline>());
const defined = perRun(() => new Map<RoleSearch, readonly Definitions[]>());

/** Ansible is asked only if a file of the role has changed. @throws PlayError `input` if it can't load the role */
export function outlineOf(search: RoleSearch, playbookFolder?: string): Outline {
  return known().getOrInsertComputed(search, () =>
    read(search, resolve(playbookFolder ?? search.folders[0] ?? '.')),
  );
}

/** Empty if Ansible can't load the role: its check reports that, unless `--role` leaves it out. */
export function definitionsOf(search: RoleSearch, playbookFolder?: string): readonly Definitions[] {
  return defined().getOrInsertComputed(
    search,
    () => orUndefined(() => outlineOf(search, playbookFolder).definitions) ?? [],
  );
}

/** True also if the files of the role are unknown. */
export function mayRead(search: RoleSearch, name: string, playbookFolder?: string): boolean {
  return orUndefined(() => outlineOf(search, playbookFolder).words?.includes(name)) ?? true;
}

/** Warnings about handlers that a role notifies and no Ansible role of its play defines, as after porting a role. */
export function missingHandlers(roles: readonly RoleSearch[]): readonly string[] {
  const handlers = roles.flatMap((role) => outlineOf(role).handlers);
  if (handlers.some((name) => name === undefined || name.includes('{{'))) return [];
  return roles.flatMap((role) =>
    [...new Set(outlineOf(role).notifies)]
      .filter((name) => !name.includes('{{') && !handlers.includes(name))
      .map(
        (name) =>
          `the role ${basename(role.name)} notifies "${name}", but no Ansible role of the play defines that handler; add it to handlers/main.yml`,
      ),
  );
}

function read({ name, folders, place }: RoleSearch, basedir: string): Outline {
  const key = ['role', 7, name, basedir, surroundings(folders)];
  const stored = recall<Outline>(key);
  if (stored) return stored;
  const script = `sys.dont_write_bytecode = True\nsys.path.append(${JSON.stringify(pythonFolder())})\nfrom role_outline import answer`;
  const paths = folders.map((folder) => join(folder, 'roles'));
  const answer = askAnsible(script, { name, paths, basedir }, folders) as
    | Refusal
    | (Outline & { watched: string[] });
  if (!('error' in answer)) {
    const { watched, ...value } = answer;
    return store(key, { value, watched });
  }
  if (/no vault secrets|vault password must be|attempt to use undecryptable|is undefined/i.test(answer.error))
    return { ...UNREAD, definitions: answer.definitions, ported: answer.ported };
  throw refusal(name, answer, place);
}

function refusal(name: string, { error, paths }: Refusal, where: Place): PlayError {
  const missing = /the role '(.+?)' was not found/i.exec(error)?.[1];
  if (missing !== undefined) {
    const what = `Ansible has no role ${missing}${missing === name ? '' : `, which ${name} needs`}`;
    if (isAbsolute(missing)) return inputError(what, { where, next: 'correct the path' });
    const why = `these paths were searched: ${paths.join(', ')}`;
    return inputError(what, { where, why, next: `correct the name, or install it: ${install(missing)}` });
  }
  const module = /couldn't resolve module\/action '(.+?)'/i.exec(error)?.[1];
  return inputError(`Ansible can't load the role ${name}`, {
    where,
    why: error.trim(),
    next: module?.split('.').length === 3 ? `install the module: ${install(module)}` : undefined,
  });
}

function install(name: string): string {
  const parts = name.split('.');
  return parts.length > 2
    ? `ansible-galaxy collection install ${parts.slice(0, 2).join('.')}`
    : `ansible-galaxy role install ${name}`;
}
