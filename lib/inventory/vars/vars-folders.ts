import { readdir, readFile, readlink, stat } from 'node:fs/promises';
import { basename, extname, join, resolve } from 'node:path';
import { codeOf, inputError, PlayError } from '../../util/errors.ts';
import { isFolder, isRegularPath } from '../../util/files/folders.ts';
import { readAll } from '../../util/mistakes.ts';
import { mayHaveCredentials } from '../../util/secrets/credential-names.ts';
import { wasEncrypted } from '../../vault/current.ts';
import { isVaultText } from '../../vault/envelope.ts';
import { type Definition, type Draft, define } from '../draft.ts';
import { readInput } from '../sources/read-input.ts';
import { readVars } from './extra-vars.ts';
import { isNear, numbersOf } from './misnamed.ts';
import type { FolderVars, Layer, VarsFolders } from './precedence.ts';

/** The suffixes of a variables file, in the order in which Ansible looks for them. */
const SUFFIXES = ['', '.yml', '.yaml', '.json'];
/** How many files are read at the same time: each needs a file descriptor. */
const AT_ONCE = 100;
/** A backup or a sample, such as `web.yml.orig`, is unused on purpose. */
const COPY = /~$|\.(?:ya?ml|json)[._-](?!(?:ya?ml|json)$)/;

/**
 * Reads `group_vars` and `host_vars` in the folders of an inventory's sources and of the playbook, for the groups and hosts
 * that exist.
 * @param isLazy whether `host_vars` are parsed on first use, where possible
 * @throws PlayError `input` with the place of a mistake
 */
export async function readFolders(
  draft: Draft,
  sources: readonly string[],
  playbook: string | undefined,
  isLazy = false,
): Promise<VarsFolders> {
  // The playbook is often next to the inventory.
  const known = new Map<string, Promise<FolderVars>>();
  const read = (folder: string) =>
    known.getOrInsertComputed(resolve(folder), () => readFolder(folder, draft, isLazy));
  const [inventory, ofPlaybook] = await readAll([
    readAll(sources.map(read)),
    readAll(playbook === undefined ? [] : [read(playbook)]),
  ]);
  return { inventory, playbook: ofPlaybook };
}

async function readFolder(folder: string, draft: Draft, isLazy: boolean): Promise<FolderVars> {
  const [group, host] = await readAll([
    readKind(folder, 'group_vars', draft.groups.keys(), draft, false),
    readKind(folder, 'host_vars', draft.hosts.keys(), draft, isLazy),
  ]);
  const read = { groups: group.found, hosts: host.found };
  if (group.entries.size > 0) warnOfMisnamed(group.entries, folder, 'group', read, draft);
  if (host.entries.size > 0) warnOfMisnamed(host.entries, folder, 'host', read, draft);
  await warnOfMisnamedFolders(folder, draft);
  return read;
}

/** Warns about directories such as `group_var`. One with a suffix, such as `group_vars.old`, is a copy. */
async function warnOfMisnamedFolders(folder: string, draft: Draft) {
  for (const entry of await readdir(resolve(folder)).catch(() => [])) {
    const meant = ['group_vars', 'host_vars'].find((name) => entry !== name && isNear(entry, name));
    if (meant === undefined || /[.~]/.test(entry) || !(await isFolder(join(folder, entry)))) continue;
    draft.doubt(
      'ignored-vars-file',
      `${join(folder, entry)} is ignored as a directory of variables: move its files to ${join(folder, meant)}`,
    );
  }
}

/** Warns about each unused entry that seems to be meant for a group or host. */
function warnOfMisnamed(
  entries: Iterable<string>,
  folder: string,
  kind: 'group' | 'host',
  read: FolderVars,
  draft: Draft,
) {
  const [names, other] = [draft[`${kind}s`], kind === 'group' ? 'host' : 'group'] as const;
  const withoutVars = [...names.keys()].filter((name) => !read[`${kind}s`].has(name));
  const byNumbers = Map.groupBy(withoutVars, numbersOf);
  for (const entry of entries) {
    const suffix = SUFFIXES.findLast((each) => entry.endsWith(each)) ?? '';
    const given = entry.slice(0, entry.length - suffix.length);
    if (names.has(given) || COPY.test(entry)) continue;
    const isMisplaced = draft[`${other}s`].has(given) && !read[`${other}s`].has(given);
    const name = isMisplaced ? given : byNumbers.get(numbersOf(given))?.find((each) => isNear(given, each));
    const stem = basename(given, extname(given));
    if (name === undefined && suffix !== '' && read[`${kind}s`].has(stem))
      draft.doubt(
        'ignored-vars-file',
        `${join(folder, `${kind}_vars`, entry)} is ignored, as in Ansible: if it is for the ${kind} "${stem}", move all files of that ${kind} into the directory ${join(folder, `${kind}_vars`, stem)}`,
      );
    if (name === undefined) continue;
    const owner = isMisplaced ? other : kind;
    draft.doubt(
      'ignored-vars-file',
      `${join(folder, `${kind}_vars`, entry)} is ignored by the inventory, which has no such ${kind}: if it is for the ${owner} "${name}", rename it to ${join(folder, `${owner}_vars`, name + suffix)}`,
    );
  }
}

async function readKind(
  folder: string,
  kind: 'group_vars' | 'host_vars',
  names: Iterable<string>,
  draft: Draft,
  isLazy: boolean,
): Promise<{ entries: ReadonlySet<string>; found: ReadonlyMap<string, readonly Layer[]> }> {
  const entries = new Set(await entriesOf(join(folder, kind)));
  const found = new Map<string, Layer[]>();
  if (entries.size === 0) return { entries, found };
  const files = await Promise.all(
    [...names].map(async (name) => {
      const named = SUFFIXES.map((suffix) => name + suffix).filter((each) => entries.has(each));
      const [first, ...ignored] = await withoutBrokenLinks(join(folder, kind), named, draft);
      if (first === undefined) return [];
      for (const each of ignored) {
        draft.doubt(
          'ignored-vars-file',
          `${join(folder, kind, each)} is ignored, as in Ansible, because ${join(folder, kind, first)} exists: merge the two files`,
        );
      }
      return (await filesAt(join(kind, first), folder, draft)).map((path) => ({ name, path }));
    }),
  ).then((each) => each.flat());
  for (let start = 0; start < files.length; start += AT_ONCE) {
    const layers = files
      .slice(start, start + AT_ONCE)
      .map(async ({ name, path }) => ({ name, layer: await readLayer(folder, path, draft, isLazy) }));
    for (const { name, layer } of await readAll(layers)) {
      found.getOrInsert(name, []).push(layer);
    }
  }
  return { entries, found };
}

/** The names in a folder of variables. Empty if it does not exist. */
async function entriesOf(path: string): Promise<readonly string[]> {
  try {
    return await readdir(path);
  } catch (error) {
    const code = codeOf(error);
    if (code === 'ENOENT') return [];
    const what = code === 'ENOTDIR' ? `${path} must be a directory` : `the directory ${path} can't be read`;
    throw inputError(what, { where: { file: path }, why: String(code ?? error), cause: error });
  }
}

/** A file itself, or the variables files in a folder and its subfolders, by name; hidden files and backups are ignored. */
async function filesAt(path: string, folder: string, draft: Draft): Promise<readonly string[]> {
  const full = join(folder, path);
  if (!(await isFolder(full))) return [path];
  const visible = (await readdir(full)).filter((name) => !/^\.|~$/.test(name));
  const names = visible.filter((name) => SUFFIXES.includes(extname(name)));
  for (const name of visible.filter((each) => !SUFFIXES.includes(extname(each)) && !COPY.test(each))) {
    const meant = SUFFIXES.slice(1).find((suffix) => isNear(extname(name), suffix));
    if (meant)
      draft.doubt(
        'ignored-vars-file',
        `${join(full, name)} is ignored, as in Ansible, because of its suffix: rename it to ${join(full, basename(name, extname(name)) + meant)}`,
      );
  }
  const existing = await withoutBrokenLinks(full, names.sort(), draft);
  const within = await Promise.all(existing.map((name) => filesAt(join(path, name), folder, draft)));
  return within.flat();
}

async function withoutBrokenLinks(
  folder: string,
  names: readonly string[],
  draft: Draft,
): Promise<readonly string[]> {
  const kept: string[] = [];
  for (const name of names) {
    const path = join(folder, name);
    if ((await stat(path).catch(codeOf)) !== 'ENOENT') kept.push(name);
    else
      draft.doubt(
        'ignored-vars-file',
        `${path} is ignored, as in Ansible: it is a link to ${await readlink(path)}, which does not exist: create that file, or delete the link`,
      );
  }
  return kept;
}

async function readLayer(folder: string, path: string, draft: Draft, isLazy: boolean): Promise<Layer> {
  const file = join(folder, path);
  const text = await readInput(file, 'variables').catch(async (error: unknown) => {
    const isEncrypted = isRegularPath(file) && isVaultText(await readFile(file, 'utf8').catch(() => ''));
    if (isEncrypted && error instanceof PlayError && error.kind === 'input') return error;
    throw error;
  });
  if (text instanceof PlayError) return { from: path, vars: new Map(), vaultError: text };
  if (isEmpty(text)) return { from: path, vars: new Map() };
  if (!isLazy || mayHaveSecrets(text)) return { from: path, vars: definitionsOf(text, file, draft) };
  let vars: Layer['vars'] | undefined;
  return {
    from: path,
    lazyText: text,
    get vars() {
      vars ??= definitionsOf(text, file, draft);
      return vars;
    },
  };
}

/** Any host may print another host's secret, so a run must know all of them. An escape can hide a name, and a tag marks a secret. */
function mayHaveSecrets(text: string): boolean {
  return wasEncrypted(text) || /\\|!\S/.test(text) || mayHaveCredentials(text);
}

function definitionsOf(text: string, file: string, draft: Draft): Layer['vars'] {
  const vars = new Map<string, Definition>();
  for (const { key, value, place, template, words } of readVars(text, file)) {
    define(vars, key, { value, place, template, words });
    if (key === 'ansible_group_priority') {
      draft.warnings.push(
        `ansible_group_priority (${file}:${place.line}) has no effect: set it in the inventory itself`,
      );
    }
  }
  return vars;
}

/** Whether a YAML file has no variables. */
export function isEmpty(text: string): boolean {
  return !/^(?![^\S\n]*(?:#.*|---|\.\.\.|\{\})?[^\S\n]*$)/m.test(text);
}
