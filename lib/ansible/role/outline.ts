import { readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { inputError, type Place, type PlayError } from '../../util/errors.ts';
import { perRun } from '../../util/run-scope.ts';
import { recall, store } from '../catalog/cache.ts';
import { askAnsible, surroundings } from '../catalog/python.ts';
import { pluginFolder } from './workspace.ts';

/** What is known of a role before a host is contacted. */
export interface Outline {
  readonly tasks: readonly { readonly title: string; readonly tags: readonly string[] }[];
  /** Whether a run may find further tasks. */
  readonly hasIncludes: boolean;
}

/** A role, and where to look for it. */
export interface RoleSearch {
  /** As Ansible takes it: a name or an absolute path. */
  readonly name: string;
  /** The folders of the project that may have `roles`, `library` and the like. */
  readonly folders: readonly string[];
  readonly place: Place;
}

interface Refusal {
  readonly error: string;
  readonly paths: readonly string[];
}

/** For a role that can be read only with the passwords and variables of a run. */
const UNREAD: Outline = { tasks: [{ title: 'tasks of the role', tags: ['always'] }], hasIncludes: true };

const known = perRun(() => new Map<RoleSearch, Outline>());

/** Ansible is asked only if a file of the role has changed. @throws PlayError `input` if it can't load the role */
export function outlineOf(search: RoleSearch): Outline {
  const outline = known().get(search) ?? read(search);
  known().set(search, outline);
  return outline;
}

function read({ name, folders, place }: RoleSearch): Outline {
  const key = ['role', 1, name, surroundings(folders)];
  const stored = recall<Outline>(key);
  if (stored) return stored;
  const script = readFileSync(join(pluginFolder(), 'outline.py'), 'utf8');
  const paths = folders.map((folder) => join(folder, 'roles'));
  const answer = askAnsible(script, { name, paths }, folders) as Refusal | (Outline & { watched: string[] });
  if (!('error' in answer)) {
    const { watched, ...value } = answer;
    return store(key, { value, watched });
  }
  if (/no vault secrets|attempt to use undecryptable|is undefined/i.test(answer.error)) return UNREAD;
  throw refusal(name, answer, place);
}

function refusal(name: string, { error, paths }: Refusal, where: Place): PlayError {
  const missing = /the role '(.+?)' was not found/i.exec(error)?.[1];
  if (missing !== undefined) {
    const what = `Ansible has no role ${missing}${missing === name ? '' : `, which ${name} needs`}`;
    if (isAbsolute(missing)) return inputError(what, { where, next: 'correct the path' });
    const why = `it is in none of ${paths.join(', ')}`;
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
