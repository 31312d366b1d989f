import { posix } from 'node:path';
import type { Apply } from '../../../model/task.ts';
import { lines, Script, sh } from '../../../util/sh.ts';
import { escapeBytes, printfWord } from '../../../util/text/bytes.ts';
import { octal } from '../../files/support/attributes.ts';
import { newPathWithParents } from '../../files/support/home-parents.ts';
import { portions } from '../../files/support/joint-paths.ts';
import { directoryMode, modeAfter } from '../../files/support/mode.ts';
import { copyAcl, keepOld, replaceFile } from '../../files/support/replace.ts';
import { relabel } from '../../support/new-path.ts';
import { hostPath } from '../../support/paths.ts';
import type { Comparison, Removal, Update } from './compare.ts';
import { pack } from './pack.ts';
import { defaultMode, folderOf } from './source.ts';
import { namedAttributes, type TreeWant, wantedAttributes } from './want.ts';

/** The private directory, in each existing one, where its new entries wait. They inherit its group and default ACL. */
const STAGE = '.ts-play.tree';
/** With more new files, syncing their file system is faster than syncing each. */
const MAX_SYNCED = 50;

interface Staged extends Update {
  /** Where it is until all are verified. */
  readonly at: string;
  /** The existing directory that it is renamed into. Undefined if it moves with a new one, or stays. */
  readonly into: string | undefined;
}

/** Writes, verifies and syncs all new entries before the first takes its place. Programs start for each directory, not each file. */
export function treeApply({ updates, removals }: Comparison, want: TreeWant, hasTar: boolean): Apply {
  const path = hostPath(want.path);
  const all = staged(updates);
  const written = (type: string) => all.filter(({ wanted, isWritten }) => isWritten && wanted.type === type);
  const files = written('file');
  const folders = [...new Set(all.flatMap(({ into }) => into ?? []))];
  const stages = folders.map((folder) => `${folder}/${STAGE}`);
  const packed =
    files.length === 0
      ? undefined
      : pack(
          want.source,
          files.map(({ wanted: { name, size, content = '', decrypted }, at }) => ({
            from: `${want.source}/${name}`,
            to: at,
            size,
            sha256: content,
            decrypted,
          })),
          hasTar,
        );
  const renamed = all.filter(({ into, now }) => into !== undefined && !now?.isShared);
  const script = lines(
    sh`${newPathWithParents(path)}; cd ${path}
unstage() { :
${forAll(stages, (some) => sh`rm -rf ${some}`)}
}
unstage; trap unstage EXIT; trap 'exit 143' HUP INT TERM`,
    forAll(stages, (some) => sh`mkdir -m 700 ${some}`),
    forAll(
      written('directory').map(({ at }) => at),
      (some) => sh`mkdir -p ${some}`,
    ),
    Script.lines(written('link').map(({ wanted, at }) => sh`ln -s -- ${wanted.content ?? ''} ${at}`)),
    packed?.unpack,
    setAll(
      all.filter(({ wanted, now, isWritten }) => wanted.type !== 'link' && !(isWritten && now?.isShared)),
      want,
    ),
    files.length > MAX_SYNCED ? sync(stages, '-f') : sync(files.map(({ at }) => at)),
    want.backup &&
      Script.lines(
        files.flatMap(({ wanted, now }) =>
          now ? keepOld(true, posix.join(path, wanted.name), want.backupDirectory, sh`${wanted.name}`) : [],
        ),
      ),
    remove(removals.filter(({ isInTheWay }) => isInTheWay)),
    grouped(
      renamed,
      ({ into, at }) => [into, at],
      (into, some) => sh`mv -f ${some} ${into}/`,
    ),
    Script.lines(
      files.flatMap(({ wanted, now, at }) =>
        now?.isShared
          ? replaceFile({
              path: posix.join(path, wanted.name),
              content: sh`cat <${at} >"$candidate"`,
              attributes: wantedAttributes(want, wanted, now.entry),
            })
          : [],
      ),
    ),
    forAll(
      renamed.flatMap(({ wanted, now }) => (now ? [] : wanted.name)),
      (some) => relabel(sh`-R ${some}`),
    ),
    remove(removals.filter(({ isInTheWay }) => !isInTheWay)),
    sync(folders),
  );
  return { script, uploads: packed ? [packed.upload] : [] };
}

function staged(updates: readonly Update[]): readonly Staged[] {
  const places = new Map<string, string>();
  return updates.map((update) => {
    const { name } = update.wanted;
    if (!update.isWritten || name === '.') return { ...update, at: name, into: undefined };
    const folder = folderOf(name);
    const at = `${places.get(folder) ?? `${folder}/${STAGE}`}${name.slice(folder.length)}`;
    places.set(name, at);
    return { ...update, at, into: places.has(folder) ? undefined : folder };
  });
}

/** Sets owners, then what replaced files inherit, then modes, as `replaceFile` does for one file. */
function setAll(all: readonly Staged[], want: TreeWant): Script {
  return lines(
    sh`kept=mode,xattr; if command -v selinuxenabled >/dev/null && selinuxenabled; then kept=$kept,context; fi
inherit() {
  { cp --attributes-only --preserve=$kept "$@" || cp --attributes-only --preserve=mode "$@"; } 2>/dev/null && return
  command -v getfacl >/dev/null || return 0
  for into; do :; done
  for old; do [ ! -f "$old" ] || [ -L "$old" ] || ${copyAcl(sh`"$old"`, sh`"$into\${old##*/}"`)}; done
}`,
    grouped(
      all,
      (each) => [ownerOf(each, want), each.at],
      (owner, some) => sh`chown ${owner} ${some}`,
    ),
    grouped(
      all,
      ({ now, into, wanted }) => [now && into, wanted.name],
      (into, some) => sh`inherit ${some} ${into}/${STAGE}/`,
    ),
    grouped(
      all,
      (each) => [modeOf(each, want), each.at],
      (mode, some) => sh`chmod ${mode} ${some}`,
    ),
  );
}

/** The argument of chown; empty if none is needed. */
function ownerOf({ now, isWritten, attributes }: Update, want: TreeWant): string {
  if (!isWritten && attributes.every(({ what }) => what === 'mode')) return '';
  const { owner = now?.entry.uid ?? '', group = now?.entry.gid } = want;
  return group === undefined ? `${owner}` : `${owner}:${group}`;
}

function modeOf({ wanted, now, isWritten, attributes }: Update, want: TreeWant): string | undefined {
  const { mode } = now ? wantedAttributes(want, wanted, now.entry) : namedAttributes(want, wanted);
  // As after chown, a file with a new owner has no set-user-id bit.
  const lost = wanted.type === 'file' && attributes.some(({ what }) => what !== 'mode') ? 0o6000 : 0;
  const before = (now?.entry.mode ?? defaultMode(wanted)) & ~lost;
  if (mode === undefined) return isWritten && wanted.type === 'file' ? octal(before) : undefined;
  return directoryMode(octal(modeAfter(mode, before, wanted.type === 'directory')));
}

/** Never recursive: only what was reported goes. */
function remove(removals: readonly Removal[]): Script {
  const names = (areDirectories: boolean) =>
    removals.filter(({ isDirectory }) => isDirectory === areDirectories).map(({ name }) => name);
  const words = (some: readonly string[]) =>
    some.reduce(
      (all, name) => sh`${all} ${escapeBytes(name) === name ? name : sh`"$(printf %b ${printfWord(name)})"`}`,
      sh``,
    );
  return lines(
    forAll(names(false), (some) => sh`rm -f ${words(some)}`),
    // The stage of a killed run may be gone already.
    forAll(names(true), (some) => sh`for gone in ${words(some)}; do [ ! -d "$gone" ] || rmdir "$gone"; done`),
  );
}

function sync(paths: readonly string[], ...options: readonly string[]): Script {
  return forAll(paths, (some) => sh`sync ${options} ${some} 2>/dev/null || :`);
}

function forAll(words: readonly string[], command: (some: readonly string[]) => Script): Script {
  return Script.lines(portions(words).map(command));
}

/** One command for the words of each key. Items without a key are left out. */
function grouped(
  items: readonly Staged[],
  split: (item: Staged) => readonly [key: string | undefined, word: string],
  command: (key: string, some: readonly string[]) => Script,
): Script {
  const groups = new Map<string, string[]>();
  for (const [key, word] of items.map(split))
    if (key && !groups.get(key)?.push(word)) groups.set(key, [word]);
  return Script.lines([...groups].map(([key, words]) => forAll(words, (some) => command(key, some))));
}
