// Reads the YAML files of a role's variables, once in each run.

import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Entry } from '../inventory/inventory.ts';
import { recordCredentials } from '../inventory/vars/credentials.ts';
import { readVars } from '../inventory/vars/extra-vars.ts';
import { withModesAsText } from '../inventory/vars/file-modes.ts';
import { isTemplate } from '../inventory/vars/templates.ts';
import { isEmpty } from '../inventory/vars/vars-folders.ts';
import type { FileChoice, RoleSource } from '../model/role-source.ts';
import { localSources } from '../model/validate-task.ts';
import { inputError, messageOf, PlayError } from '../util/errors.ts';
import { entriesOf } from '../util/files/folders.ts';
import { perRun } from '../util/run-scope.ts';
import { runSources } from '../util/run-sources.ts';
import { didYouMean } from '../util/text/nearest.ts';
import { plainTextNow } from '../vault/current.ts';
import { isVaultText } from '../vault/envelope.ts';

/** A file of variables, or a folder of such files. */
export interface VarsFile {
  readonly entries: ReadonlyMap<string, Entry>;
  /** The variables that its comments show, as in `# web_user: www`. */
  readonly mentioned: readonly string[];
}

/** One entry of a role's list of files. */
export interface FileLayer {
  readonly choice: FileChoice;
  /** Whether a path has Jinja, so that each host may get another file. */
  readonly isByHost: boolean;
  /** All files that a host may get, without those that have mistakes: these are reported to a host that gets them. */
  readonly candidates: readonly VarsFile[];
}

/** The files of a role, lowest precedence first. */
export type RoleFiles = Readonly<Record<'defaults' | 'vars', readonly FileLayer[]>>;

const NONE: RoleFiles = { defaults: [], vars: [] };
const YAML = /^[^.].*\.(?:ya?ml|json)$/;
const files = perRun(() => new Map<string, VarsFile>());
const roles = perRun(() => new WeakMap<RoleSource, RoleFiles>());

/** @throws PlayError `input` for a file that all hosts need, if it is missing or has a mistake */
export function roleFiles(source: RoleSource | undefined): RoleFiles {
  if (source?.files === undefined) return NONE;
  const { defaults, vars } = source.files;
  const layers = (choices: readonly FileChoice[]) => choices.map((choice) => layerOf(choice, source));
  return roles().getOrInsertComputed(source, () => ({ defaults: layers(defaults), vars: layers(vars) }));
}

/** All files that a role may read. */
export function allFiles(source: RoleSource | undefined): readonly VarsFile[] {
  const { defaults, vars } = roleFiles(source);
  return [...defaults, ...vars].flatMap(({ candidates }) => candidates);
}

/** The names of the variables in them. */
export function namesInFiles(source: RoleSource | undefined): readonly string[] {
  return allFiles(source).flatMap(({ entries, mentioned }) => [...entries.keys(), ...mentioned]);
}

/** The first of the files that exists. @throws PlayError `input` if there is none, and the choice does not allow that */
export function firstFile(choice: FileChoice, { kind, name, place }: RoleSource): VarsFile | undefined {
  const found = choice.find((path) => path === false || existsSync(path));
  if (found !== undefined) return found === false ? undefined : readFile(found, kind);
  const last = String(choice.at(-1));
  throw inputError(`${kind ?? 'role'} ${name} has no variables file ${choice.join(' or ')}`, {
    where: place,
    next: didYouMean(basename(last), entriesOf(dirname(last))) ?? 'create the file, or correct the path',
  });
}

function layerOf(choice: FileChoice, source: RoleSource): FileLayer {
  const paths = choice.filter((path) => path !== false);
  if (!paths.some(isTemplate))
    return { choice, isByHost: false, candidates: [firstFile(choice, source) ?? []].flat() };
  const possible = [...new Set(paths.flatMap(matching))];
  if (possible.length === 0) firstFile(choice, source);
  const candidates = possible.flatMap((path) => {
    try {
      return [readFile(path, source.kind)];
    } catch (thrown) {
      if (thrown instanceof PlayError) return [];
      throw thrown;
    }
  });
  return { choice, isByHost: true, candidates };
}

/** The existing files that a path with Jinja can stand for. */
function matching(path: string): readonly string[] {
  const names = path.replaceAll(/\{%.*%\}|\{\{.*?\}\}/g, '\0').split('/');
  return names.slice(1).reduce<readonly string[]>(
    (folders, name) => {
      if (!name.includes('\0')) return folders.map((folder) => join(folder, name)).filter(existsSync);
      const pattern = new RegExp(`^${name.replaceAll(/[^\w\0]/g, '\\$&').replaceAll('\0', '.*')}$`);
      return folders.flatMap((folder) =>
        entriesOf(folder)
          .filter((each) => pattern.test(each))
          .sort()
          .map((each) => join(folder, each)),
      );
    },
    ['/'],
  );
}

/** Reads a file or a folder. @param kind with `play`, it may be encrypted */
export function readFile(path: string, kind: RoleSource['kind']): VarsFile {
  return files().getOrInsertComputed(path, () =>
    statSync(path).isDirectory() ? readFolder(path, kind) : parse(path, kind),
  );
}

function readFolder(folder: string, kind: RoleSource['kind']): VarsFile {
  const all = entriesOf(folder)
    .toSorted()
    .filter((name) => YAML.test(name) || !name.includes('.'))
    .map((name) => readFile(join(folder, name), kind));
  return {
    entries: new Map(all.flatMap(({ entries }) => [...entries])),
    mentioned: all.flatMap(({ mentioned }) => mentioned),
  };
}

function parse(file: string, kind: RoleSource['kind']): VarsFile {
  const text = textOf(file, kind);
  for (const sources of [localSources, runSources]) sources().add(file);
  const entries = isEmpty(text) ? [] : readVars(text, file).map(withModesAsText);
  for (const { key, value } of entries) recordCredentials(key, value);
  return {
    entries: new Map(entries.map((entry) => [entry.key, entry])),
    mentioned: text.match(/(?<=^# ?)[a-z][a-z\d]*_\w+(?=:(?:\s|$))/gm) ?? [],
  };
}

function textOf(file: string, kind: RoleSource['kind']): string {
  const refusal = (what: string, next: string, why?: string) =>
    inputError(`the variables file ${what}`, { where: { file }, why, next });
  let bytes: Buffer;
  try {
    bytes = readFileSync(file);
  } catch (cause) {
    throw refusal("can't be read", 'check its permissions', messageOf(cause));
  }
  if (!isUtf8(bytes)) throw refusal('is not valid UTF-8', 'convert it with iconv');
  const text = bytes.toString();
  if (!isVaultText(text)) return text;
  if (kind === 'play') return plainTextNow(text, file);
  throw refusal('of a role is encrypted', 'encrypt single values, or move the file to group_vars');
}
