// Writes many small files with a few programs. Like `replaceFile`, it checks and syncs each new file before it renames it.
import { posix } from 'node:path';
import type { JointApply } from '../../../model/task.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { escapeBytes } from '../../../util/text/bytes.ts';
import { besideName } from '../../support/paths.ts';
import { type Attributes, setAttributes, withOctalMode } from './attributes.ts';
import type { Content } from './content.ts';
import { type Entry, type Existing, exists } from './entry.ts';
import { isOnKernelFileSystem } from './kernel-files.ts';

/** With more files, syncing their file system is faster than syncing each. */
const MAX_SYNCED = 50;

interface Write {
  readonly path: string;
  readonly text: string;
  readonly sha256: string;
  readonly attributes: Attributes;
  /** What the probe has found, unless the file is new. */
  readonly old: (Existing & { readonly sha256: string | undefined }) | undefined;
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
  const old = exists(entry) ? { ...entry, sha256: found.sha256 } : undefined;
  const item: Write = { path, text, sha256, attributes, old };
  return { item, script };
}

/** Ends before its first change if anything is unusual, such as a link, or a file that has changed since its probe. */
function script(items: readonly unknown[], around: (index: number, change: Script) => Script): Script {
  const writes = items as readonly Write[];
  const folders = [...Map.groupBy(writes, ({ path }) => posix.dirname(path))];
  const stages = new Map(folders.map(([folder], i) => [folder, sh`"\${stage${i}}"`]));
  const stageOf = ({ path }: Write) => stages.get(posix.dirname(path)) ?? sh``;
  const candidate = (write: Write) => sh`${stageOf(write)}/${posix.basename(write.path)}`;
  const words = (all: readonly Script[]) => all.reduce((list, each) => sh`${list} ${each}`, sh``);
  const candidates = (some: readonly Write[]) => words(some.map(candidate));
  const paths = (some: readonly Write[]) => some.map(({ path }) => path);
  const olds = writes.filter(({ old }) => old);
  const entries = olds.map(
    ({ old }) => old && `1:${(0o100000 + old.mode).toString(16)}:${old.uid}:${old.gid}`,
  );
  const areAsFound = (files: Script) => sh`[ "$(stat -c %h:%f:%u:%g -- ${files})" = ${entries.join('\n')} ]`;
  const have = (files: Script, sums: readonly (string | undefined)[]) =>
    sh`[ "$(sha256sum -- ${files} | cut -c 1-64)" = ${sums.join('\n')} ]`;
  const staged = words([...stages.values()]);
  return lines(
    sh`if command -v selinuxenabled >/dev/null && selinuxenabled; then exit 1; fi
for path in ${paths(writes.filter(({ old }) => !old))}; do [ ! -e "$path" ] && [ ! -L "$path" ] || exit 1; done`,
    olds.length > 0 &&
      sh`if ${isOnKernelFileSystem(sh`${folders.map(([folder]) => folder)}`)}; then exit 1; fi`,
    olds.length > 0 && areAsFound(sh`${paths(olds)}`),
    olds.length > 0 &&
      have(
        sh`${paths(olds)}`,
        olds.map(({ old }) => old?.sha256),
      ),
    sh`${words(folders.map((_, i) => sh`stage${i}=`))}
trap ${sh`rm -rf -- ${staged}; sync -- ${folders.map(([folder]) => folder)} || :`.quoted()} EXIT
trap 'exit 143' HUP INT TERM
rm -rf -- ${words(writes.map(({ path }) => sh`${beside(path)}??????`))}`,
    // It has the name of its last file, so the next write of that one removes what a killed run has left.
    ...folders.map(([, some], i) => sh`stage${i}=$(mktemp -d ${`${beside(some.at(-1)?.path ?? '')}XXXXXX`})`),
    ...writes.map((write) => sh`printf %s ${write.text} >${candidate(write)}`),
    ...folders.map(([folder, some]) => {
      const kept = paths(some.filter(({ old }) => old));
      const into = stages.get(folder) ?? sh``;
      return kept.length > 0 && sh`cp --attributes-only --preserve=mode,ownership,xattr -- ${kept} ${into}`;
    }),
    olds.length > 0 && areAsFound(candidates(olds)),
    ...[...Map.groupBy(writes, (write) => JSON.stringify(attributesOf(write))).values()].map(
      (some) => some[0] && setAttributes(candidates(some), attributesOf(some[0])),
    ),
    have(
      candidates(writes),
      writes.map(({ sha256 }) => sha256),
    ),
    writes.length > MAX_SYNCED ? sh`sync -f -- ${staged} || :` : sh`sync -- ${candidates(writes)} || :`,
    ...writes.map((write, i) => around(i, sh`mv -fT -- ${candidate(write)} ${write.path}`)),
  );
}

function beside(path: string): string {
  return posix.join(posix.dirname(path), besideName(path));
}

function attributesOf({ attributes, old }: Write): Attributes {
  if (old) return { mode: attributes.mode };
  return attributes.mode === undefined ? attributes : withOctalMode(attributes, 0o644);
}
