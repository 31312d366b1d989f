// Creates many small files, directories and links with a few programs. Like `replaceFile`, it checks and syncs each new file before it renames it.

import { posix } from 'node:path';
import type { JointApply } from '../../../model/task.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { escapeBytes } from '../../../util/text/bytes.ts';
import { besideName } from '../../support/paths.ts';
import { type Attributes, setAttributes, withOctalMode } from './attributes.ts';
import type { Content } from './content.ts';
import { type Entry, type Existing, exists } from './entry.ts';
import { runSteps, type Step } from './joint-steps.ts';
import { isOnKernelFileSystem } from './kernel-files.ts';

/** With more files, syncing their file system is faster than syncing each. */
const MAX_SYNCED = 50;

/** A file or directory that is prepared in a private directory, the stage, and then renamed. */
interface Write {
  readonly path: string;
  /** Undefined for a directory. */
  readonly content?: { readonly text: string; readonly sha256: string };
  readonly attributes: Attributes;
  /** What the probe has found, unless the path is new. */
  readonly old?: Existing & { readonly sha256: string | undefined };
}

/**
 * The part of a file in a joint change. Undefined if it needs more care: it is secret, binary or large, or has a set-user-id bit.
 * An existing file keeps its owner and group.
 */
export function jointWrite(
  path: string,
  { text, sha256 }: Content,
  attributes: Attributes,
  found: { readonly entry: Entry; readonly sha256?: string | undefined },
): JointApply | undefined {
  const { entry } = found;
  const isPlain = exists(entry) ? entry.mode <= 0o777 : entry.kind === 'absent';
  if (!isPlain || text === undefined || escapeBytes(text) !== text) return undefined;
  const { owner, group, mode } = attributes;
  const content = { text, sha256 };
  if (!exists(entry))
    return jointNew({
      path,
      content,
      attributes: mode === undefined ? { owner, group } : withOctalMode(attributes, 0o644),
    });
  const item: Write = { path, content, attributes: { mode }, old: { ...entry, sha256: found.sha256 } };
  return { item, script };
}

/** The part of a path that does not exist yet. */
export function jointNew(item: Write | Step): JointApply {
  return { item, script, testsAssumption: true };
}

/** A shell condition: nothing is at the path. */
export function isAbsent(path: string): Script {
  return sh`[ ! -e ${path} ] && [ ! -L ${path} ]`;
}

/** Removes the stages that a killed run has left beside the paths. It starts no program if there are none. */
export function removeStages(paths: readonly string[]): Script {
  return sh`for left in ${words(paths.map((path) => sh`${beside(path)}??????`))}; do [ ! -e "$left" ] || rm -rf -- "$left"; done`;
}

/** Ends before its first change if anything is unusual, such as a link, or a file that has changed since its probe. */
function script(given: readonly unknown[], around: (index: number, change: Script) => Script): Script {
  const items = given as readonly (Write | Step)[];
  const writes = items.filter((item) => 'path' in item);
  const folders = [...new Set(writes.map(folderOf))];
  const numbers = new Map(folders.map((folder, i) => [folder, i]));
  const stageOf = (name: Script, folder: string) => sh`"\${${name}${numbers.get(folder) ?? 0}}"`;
  const within = (name: Script) => (write: Write) =>
    sh`${stageOf(name, folderOf(write))}/${posix.basename(write.path)}`;
  // The stage of a new directory is inside that directory, so that it inherits from it, and so it moves with it.
  const [candidate, moved] = [within(sh`stage`), within(sh`moved`)];
  const candidates = (some: readonly Write[]) => words(some.map(candidate));
  const directories = new Map(writes.flatMap((write) => (write.content ? [] : [[write.path, write]])));
  const depthOf = (write: Write): number => {
    const parent = directories.get(folderOf(write));
    return parent ? depthOf(parent) + 1 : 0;
  };
  const makeStage = (folder: string, some: readonly Write[]) => {
    const [parent, i] = [directories.get(folder), numbers.get(folder) ?? 0];
    // It has the name of its last path, so the next write of that one removes what a killed run has left.
    const name = `${besideName(some.at(-1)?.path ?? '')}XXXXXX`;
    return sh`stage${i}=$(mktemp -d ${parent ? candidate(parent) : folder}/${name}); moved${i}=${folder}/\${stage${i}##*/}`;
  };
  const prepare = (level: readonly Write[]) => {
    const made = level.filter(({ content }) => !content);
    const byFolder = [...Map.groupBy(level, folderOf)];
    const olds = level.filter(({ old }) => old);
    return lines(
      ...byFolder.map(([folder, some]) => makeStage(folder, some)),
      made.length > 0 && sh`mkdir -- ${candidates(made)}`,
      ...level.map((write) => write.content && sh`printf %s ${write.content.text} >${candidate(write)}`),
      olds.length > 0 && verifyOld(olds),
      ...[...Map.groupBy(olds, folderOf)].map(
        ([folder, some]) =>
          sh`cp --attributes-only --preserve=mode,ownership,xattr -- ${pathsOf(some)} ${stageOf(sh`stage`, folder)}`,
      ),
      olds.length > 0 && areAsFound(candidates(olds), olds),
      ...[...Map.groupBy(level, (write) => JSON.stringify(write.attributes)).values()].map(
        (some) => some[0] && setAttributes(candidates(some), some[0].attributes),
      ),
    );
  };
  const files = writes.filter(({ content }) => content);
  const stages = (name: Script) => words(folders.map((folder) => stageOf(name, folder)));
  const rename = (write: Write): Step => ({
    isAsFound: write.old ? sh`[ ! ${write.path} -nt ${moved(write)} ]` : isAbsent(write.path),
    change: sh`mv -fT -- ${moved(write)} ${write.path}`,
  });
  return lines(
    sh`if command -v selinuxenabled >/dev/null && selinuxenabled; then exit 1; fi`,
    writes.length > 0 &&
      sh`${words(folders.map((_, i) => sh`stage${i}= moved${i}=`))}
trap ${sh`rm -rf -- ${stages(sh`moved`)}; sync -- ${folders} || :`.quoted()} EXIT
trap 'exit 143' HUP INT TERM
${removeStages(pathsOf(writes))}`,
    // A directory precedes its contents, so the levels are in order.
    ...[...Map.groupBy(writes, depthOf).values()].map(prepare),
    files.length > 0 &&
      lines(
        haveSums(
          candidates(files),
          files.map(({ content }) => content?.sha256),
        ),
        files.length > MAX_SYNCED
          ? sh`sync -f -- ${words(folders.flatMap((folder) => (directories.has(folder) ? [] : stageOf(sh`stage`, folder))))} || :`
          : sh`sync -- ${candidates(files)} || :`,
      ),
    runSteps(
      items.map((item) => ('path' in item ? rename(item) : item)),
      around,
    ),
  );
}

/** It follows the writing of the candidates, so a file that changes later is newer than its candidate. Two paths may lead to one file. */
function verifyOld(olds: readonly Write[]): Script {
  const paths = sh`${pathsOf(olds)}`;
  return lines(
    sh`if ${isOnKernelFileSystem(sh`${[...new Set(olds.map(folderOf))]}`)}; then exit 1; fi`,
    sh`[ -z "$(stat -c %d:%i -- ${paths} | sort | uniq -d)" ]`,
    areAsFound(paths, olds),
    haveSums(
      paths,
      olds.map(({ old }) => old?.sha256),
    ),
  );
}

function areAsFound(files: Script, olds: readonly Write[]): Script {
  const rows = olds.map(({ old }) => old && `1:${(0o100000 + old.mode).toString(16)}:${old.uid}:${old.gid}`);
  return sh`[ "$(stat -c %h:%f:%u:%g -- ${files})" = ${rows.join('\n')} ]`;
}

function haveSums(files: Script, sums: readonly (string | undefined)[]): Script {
  return sh`[ "$(sha256sum -- ${files} | cut -c 1-64)" = ${sums.join('\n')} ]`;
}

function words(all: readonly Script[]): Script {
  return all.reduce((list, each) => sh`${list} ${each}`, sh``);
}

function pathsOf(writes: readonly Write[]): readonly string[] {
  return writes.map(({ path }) => path);
}

function folderOf({ path }: Write): string {
  return posix.dirname(path);
}

function beside(path: string): string {
  return posix.join(posix.dirname(path), besideName(path));
}
