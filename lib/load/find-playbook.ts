import { existsSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { inputError, type PlayError } from '../util/errors.ts';
import { orUndefined } from '../util/or-undefined.ts';
import { packageRoot } from '../util/package.ts';
import { quote } from '../util/sh.ts';
import { nearest } from '../util/text/nearest.ts';
import { absolutePath, processPath } from '../util/working-directory.ts';

const CODE = /\.[cm]?[jt]sx?$/;
/** How many files of a folder an error lists. */
const MOST_NAMES = 5;
const SHIPPED = join(packageRoot, 'playbooks');

/** Whether Ansible runs the playbook. */
export function isAnsiblePlaybook(path: string): boolean {
  return /\.ya?ml$/.test(path) || isCollectionPlaybook(path);
}

/** Whether the name has the form `namespace.collection.playbook`. Only Ansible can find such a playbook. */
export function isCollectionPlaybook(name: string): boolean {
  return /^\w+\.\w+(?:\.[\w-]+)+$/.test(name) && !CODE.test(name) && !isThere(name) && !isThere(`${name}.ts`);
}

/** The path of the shipped playbook that `NAME.ts` or `playbooks/NAME.ts` means; undefined if a file of the user has that name. */
export function shippedPlaybook(given: string): string | undefined {
  const path = join(SHIPPED, basename(given));
  const isName = CODE.test(given) && spellingsOf(given).includes(given);
  return isName && !isThere(given) && existsSync(path) && namesake(given) === undefined ? path : undefined;
}

/** Where the settings, variables and files for a playbook are. A shipped one has those of the current folder. */
export function playbookFolder(given: string): string {
  return processPath(shippedPlaybook(given) === undefined ? dirname(given) : '.');
}

function spellingsOf(given: string): readonly string[] {
  return [basename(given), `playbooks/${basename(given)}`];
}

/** The user's playbook with this name. A mistake in its path must not run a shipped playbook on the hosts. */
function namesake(given: string): string | undefined {
  return projectDirectories()
    .flatMap((directory) => spellingsOf(given).map((path) => join(directory, path)))
    .find((path) => isThere(path) && dirname(absolutePath(path)) !== SHIPPED);
}

/** The working directory and its parents, up to the root of the project. A shared directory such as /tmp is not a project. */
function projectDirectories(directory = processPath('.')): readonly string[] {
  const parent = join(directory, '..');
  const isRoot =
    absolutePath(directory) === absolutePath(parent) ||
    ['.git', 'ts-play.config.ts', 'node_modules/ts-play'].some((name) => isThere(join(directory, name)));
  const isLast = isRoot || !existsSync(parent) || (statSync(parent).mode & 0o1000) !== 0;
  return isLast ? [directory] : [directory, ...projectDirectories(parent)];
}

/** Also true for a broken link. */
function isThere(path: string): boolean {
  return orUndefined(() => lstatSync(processPath(path))) !== undefined;
}

/**
 * The absolute path of a playbook: the user's, or else a shipped one.
 * @throws PlayError `input` if it does not exist or is neither code nor YAML
 */
export function findPlaybook(given: string): string {
  if (given === '')
    throw inputError('the path of the playbook is empty', { next: 'give the path of a .ts file' });
  const path = shippedPlaybook(given) ?? absolutePath(given);
  if (!existsSync(path)) throw missing(given, path);
  const found = statSync(path);
  if (found.isDirectory()) throw isFolder(given, path);
  if (!found.isFile())
    throw inputError(`the playbook is not a regular file: ${given}`, { next: 'give the path of a .ts file' });
  if (!CODE.test(path) && !isAnsiblePlaybook(path)) throw notCode(given, path);
  return path;
}

function missing(given: string, path: string): PlayError {
  const isName = spellingsOf(given).includes(given);
  const name = basename(path);
  const names = [...codeIn(dirname(path)), ...(isName ? codeIn(SHIPPED) : [])].filter(
    (each) => each !== name,
  );
  const close = names.find((each) => each === `${name}.ts`) ?? nearest(name, names);
  const meant =
    (isName ? [...spellingsOf(given), namesake(given) ?? ''].find(existsSync) : undefined) ??
    (close && join(dirname(given), close));
  return inputError(`no such playbook: ${given}`, {
    next: meant
      ? `did you mean ${meant}?`
      : `give the path of a .ts file${/[./]/.test(given) ? '' : `\nto run a command on hosts: ts-play exec ${quote(given)} -i inventory.yml -- uptime`}`,
  });
}

function isFolder(given: string, path: string): PlayError {
  const [first, ...others] = codeIn(path).map((name) => join(given, name));
  const more = others.length < MOST_NAMES ? others : [...others.slice(0, MOST_NAMES - 1), '…'];
  return inputError(`the playbook is a directory: ${given}`, {
    next:
      first === undefined
        ? 'give the path of a .ts file'
        : `give one of its files: ts-play ${quote(first)} -i inventory.yml${more.length > 0 ? `\nothers are ${more.join(', ')}` : ''}`,
  });
}

function notCode(given: string, path: string): PlayError {
  const code = `${basename(path, extname(path))}.ts`;
  return inputError(`the playbook is not a TypeScript file: ${given}`, {
    next: codeIn(dirname(path)).includes(code)
      ? `did you mean ${join(dirname(given), code)}?`
      : 'give the path of a .ts file',
  });
}

function codeIn(folder: string): readonly string[] {
  return existsSync(folder) && statSync(folder).isDirectory()
    ? readdirSync(folder).filter((name) => CODE.test(name))
    : [];
}
