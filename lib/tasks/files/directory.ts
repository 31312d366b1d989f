import { posix } from 'node:path';
import { defineTask } from '../../model/define-task.ts';
import type { Resource } from '../../model/resources/resource.ts';
import type { Apply, BuiltInType, Change, Pending } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { existingPathError } from '../support/existing-path.ts';
import { assumedEntry, expectedEntry } from '../support/expected.ts';
import { relabel } from '../support/new-path.ts';
import { pathAfter, pathResource, pathStates, typeAfter } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { isParent } from '../support/pending.ts';
import { FIND } from '../support/programs.ts';
import { removablePath } from '../support/removable.ts';
import {
  type Attributes,
  accountsOf,
  attributeChanges,
  setAttributes,
  validateAttributes,
  withAttributes,
} from './support/attributes.ts';
import { changedContents, removedContents } from './support/contents.ts';
import { type Entry, type Existing, entryProbe, exists, newEntry, parseEntry } from './support/entry.ts';
import { newPathWithParents } from './support/home-parents.ts';
import { jointEntry } from './support/joint-paths.ts';
import { attributesApply } from './support/joint-steps.ts';
import { directoryMode, isSymbolic } from './support/mode.ts';
import { listMounts, refuseMounts, requireNoMounts } from './support/mounts.ts';
import { withOwnerAliases } from './support/owner-aliases.ts';
import { parseTree, setTreeAttributes, treeChanges, treeProbe } from './support/tree.ts';
import { jointNew, removeStages } from './support/write-many.ts';

/**
 * Missing parent directories are created with mode 0755. In a user's home directory, they belong to that user. A
 * symbolic link to a directory is treated as a directory.
 */
export interface DirectoryWant extends Attributes {
  /** Absolute path. */
  readonly path: string;
  /** The desired state. Default `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** Apply owner, group and mode recursively. With `state: 'absent'`, remove the directory even if it is not empty. */
  readonly recurse?: boolean | undefined;
}

/** What exists at the path. For `absent` also: `full` is a directory with contents, `link` a symbolic link. */
export type DirectoryState =
  | (Entry & { readonly contents?: readonly Existing[] })
  | { readonly kind: 'full' | 'empty' | 'link'; readonly mounts?: readonly string[] };

export const directoryType: BuiltInType<DirectoryWant, DirectoryState> = {
  name: 'directory',
  argumentShape: SHAPES.DirectoryWant,
  title: ({ path, state }) => `directory ${path}${state === 'absent' ? ' absent' : ''}`,
  resources: (want) => [resource(want)],
  predict,
  builtInRemoval: ({ path }) => [removablePath({ path }, 'directory')],
  beside(now, { path }, step) {
    // A later task has put its link in the place of the directory.
    const isOwn = ({ kind, id, state }: Resource) =>
      kind === 'file' && id === hostPath(path) && isLink(state);
    return now.kind === 'link' && step().some(isOwn) ? { kind: 'absent' } : now;
  },
  validate(want) {
    const path = hostPath(want.path);
    validateAttributes(want);
    if (want.recurse && want.state !== 'absent' && (want.owner ?? want.group ?? want.mode) === undefined)
      throw new Error(`recurse needs state: 'absent', or an owner, group or mode`);
    if (want.state === 'absent' && posix.dirname(path) === '/') throw new Error(`refusing to remove ${path}`);
  },
  fact: (want) => {
    const path = hostPath(want.path);
    const absent = want.state === 'absent';
    return withOwnerAliases(want, {
      name: `directory ${path}`,
      script: absent ? absenceProbe(path) : lines(entryProbe(path), want.recurse && treeProbe()),
      joint: absent || want.recurse ? undefined : jointEntry(path),
      guess: want.recurse ? undefined : 'absent',
      parse: (reply) => parse(reply, want),
    });
  },
  accounts: accountsOf,
  programs: ({ recurse, state }) => (recurse && state !== 'absent' ? [FIND] : []),
  diff,
  consequences(want, _changes, now, pending) {
    const path = hostPath(want.path);
    if (now.kind === 'full') return removedContents(path, isParent(pending, path));
    return 'contents' in now ? changedContents(path, now.contents, want) : undefined;
  },
  apply,
  expects(want) {
    if (want.state === 'absent') return () => sh`absent`;
    return want.recurse
      ? undefined
      : (now) => expectedEntry('directory', 'mode' in now ? now : { kind: 'absent' }, want);
  },
  assumes(want, now, found) {
    if (now.kind === 'empty') return 'mounts' in now ? undefined : sh`empty`;
    // The script for missing parents also works if an earlier task has created them.
    if (now.kind === 'orphan') return sh`absent|orphan`;
    if (now.kind === 'absent') return sh`absent`;
    return 'mode' in now ? assumedEntry(now, 'mode' in found ? found : { kind: 'absent' }, want) : undefined;
  },
};

/**
 * Creates or removes a directory, and sets its attributes.
 * @example
 * directory({ path: '/srv/app', owner: 'app', mode: 'u=rwX,go=rX', recurse: true })
 */
export const directory = defineTask(directoryType);

function resource(want: DirectoryWant): Resource {
  const { path, state, recurse } = want;
  return {
    ...pathResource(
      path,
      { exists: state !== 'absent', type: 'directory', recurse: recurse || undefined },
      want,
    ),
    ...(state === 'absent' && { yieldsTo: isLink }),
  };
}

function isLink(state: Resource['state']): boolean {
  return typeof state === 'object' && state['type'] === 'link';
}

function absenceProbe(path: string): Script {
  return sh`p=${path}
if [ -L "$p" ]; then echo link
elif [ -d "$p" ]; then
  answer=empty
  for f in "$p"/* "$p"/.[!.]* "$p"/..?*; do
    if [ -e "$f" ] || [ -L "$f" ]; then answer=full; break; fi
  done
  echo "$answer"
  ${listMounts(sh`"$p"`)}
elif [ -e "$p" ]; then echo other
else echo absent; fi`;
}

function parse({ stdout }: Reply, { path, state }: DirectoryWant): DirectoryState {
  if (state !== 'absent') {
    const [first, ...rows] = stdout.split('\n');
    return { ...parseEntry(first, path), ...(rows.length > 0 && { contents: parseTree(rows, path) }) };
  }
  const [kind, ...mounts] = stdout.split('\n');
  if (kind === 'full' || kind === 'empty' || kind === 'link')
    return { kind, ...(mounts.length > 0 && { mounts }) };
  if (stdout === 'other') throw notDirectory(path);
  return parseEntry(stdout, path);
}

function predict(now: DirectoryState, want: DirectoryWant, pending: readonly Pending[]): DirectoryState {
  const { path } = want;
  if (want.state === 'absent') {
    const type = typeAfter(pending, path);
    if (type === 'file') throw notDirectory(path);
    if (type !== 'link' && now.kind !== 'link' && isParent(pending, hostPath(path)))
      return { ...now, kind: 'full' };
    if (type === 'directory') return now.kind === 'absent' ? { kind: 'empty' } : now;
    return type ? { kind: type } : now;
  }
  // The other kinds occur only for `absent`.
  const { entry } = pathAfter(pending, path, { entry: now as Entry });
  if (!('contents' in entry && 'contents' in now)) return entry;
  const recursive = pathStates(pending, path).filter(({ recurse }) => recurse);
  return { ...entry, contents: now.contents.map((each) => recursive.reduce(withAttributes, each)) };
}

function notDirectory(path: string): Error {
  return new Error(`${path} is not a directory: use file({ state: 'absent' })`);
}

function diff(now: DirectoryState, want: DirectoryWant, pending: readonly Pending[]): readonly Change[] {
  const { path, state, recurse } = want;
  if (state === 'absent') {
    if (now.kind === 'absent' || now.kind === 'orphan') return [];
    if (now.kind === 'link')
      throw new Error(`${path} is a symbolic link: use file({ state: 'absent' }) to remove it`);
    if ('mounts' in now) refuseMounts(hostPath(path), now.mounts);
    if (now.kind === 'full' && !recurse)
      throw new Error(`${path} is not empty: set recurse: true to remove it with all its contents`);
    return [{ what: 'directory', from: 'present', to: 'absent' }];
  }
  if (now.kind === 'dangling' || now.kind === 'broken')
    throw new Error(`${path} is a dangling symbolic link`);
  if (recurse && isParent(pending, hostPath(path)))
    throw new Error(`the contents of ${path} are not known yet`);
  // An earlier task creates it as a parent directory, with default attributes.
  if (!('mode' in now) && isParent(pending, hostPath(path)))
    return attributeChanges(newEntry('directory', 0o755), want);
  if (!('mode' in now)) return [{ what: 'directory', from: 'absent', to: 'present' }];
  if (now.kind !== 'directory') throw existingPathError(path, `${path} exists and is not a directory`);
  return [...attributeChanges(now, want), ...treeChanges(now.contents ?? [], want)];
}

function apply(want: DirectoryWant, _changes: readonly Change[], now: DirectoryState): Script | Apply {
  const path = hostPath(want.path);
  if (want.state === 'absent')
    return want.recurse
      ? lines(requireNoMounts(sh`${path}`), sh`rm -rf -- ${path}`)
      : sh`if [ -d ${path} ]; then rmdir -- ${path}; fi`;
  if ('contents' in now) return setTreeAttributes(sh`${path}`, want);
  const wanted = { owner: want.owner, group: want.group, mode: directoryMode(want.mode) };
  const attributes = setAttributes(sh`${path}`, wanted);
  if ('mode' in now && exists(now)) return attributesApply(path, now, want, attributes ?? sh`:`);
  // With an octal mode, nobody else can open it until it has that. Otherwise it inherits from its parent, as with mkdir.
  const make =
    want.mode === undefined || isSymbolic(want.mode)
      ? sh`(umask 022; mkdir -p -- ${path})`
      : sh`(umask 022; mkdir -p -- ${posix.dirname(path)})
[ -d ${path} ] || mkdir -m 0700 -- ${path}`;
  const finish = lines(attributes, relabel(sh`${path}`));
  if (now.kind === 'orphan') return lines(newPathWithParents(path, make), finish);
  return { script: lines(removeStages([path]), make, finish), joint: jointNew({ path, attributes: wanted }) };
}
