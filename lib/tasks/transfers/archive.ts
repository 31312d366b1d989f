import { posix } from 'node:path';
import type { Mode } from '../../model/arguments/scalars.ts';
import { defineTask } from '../../model/define-task.ts';
import { defineFact, type Reply } from '../../model/fact.ts';
import type { Apply, Change, Pending, TaskType } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { someOf } from '../../util/text/some-of.ts';
import {
  accountsOf,
  attributeChanges,
  setAttributes,
  validateAttributes,
} from '../files/support/attributes.ts';
import { sha256Of } from '../files/support/checksum.ts';
import { type Entry, entryProbe, exists, parseEntry } from '../files/support/entry.ts';
import { directoryMode } from '../files/support/mode.ts';
import { listMounts, refuseMounts } from '../files/support/mounts.ts';
import { withOwnerAliases } from '../files/support/owner-aliases.ts';
import { setTreeAttributes } from '../files/support/tree.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { fingerprint } from '../support/fingerprint.ts';
import { losses } from '../support/losses.ts';
import { fetchedResource, pathResource } from '../support/path-resource.ts';
import { besideName, hostPath } from '../support/paths.ts';
import { isParent } from '../support/pending.ts';
import { archivePrograms } from './archive-programs.ts';
import { listLocalFiles, newLocalFiles, remadeBy, writeStamp } from './local-files.ts';
import { replaceTree, STAMP } from './replace-tree.ts';
import {
  absoluteSource,
  knownSum,
  obtain,
  parseSource,
  type Sourced,
  type SourceState,
  sourceName,
  sourceProbe,
  sourceSum,
  validateSource,
} from './source.ts';
import { tarArguments, type Unpacking, unpack, validateUnpacking } from './unpack.ts';

/**
 * The host needs `tar` and the program that decompresses the archive: `gzip`, `bzip2`, `xz`, `zstd` or `unzip`. The
 * task will not replace a directory that has a file system mounted inside it. Setuid bits are kept only if every
 * setuid file in the archive belongs to the user who runs the task. Setgid bits are kept only if every setgid file
 * belongs to that user's primary group. Setting a different `owner` clears the setuid bits, and setting a different
 * `group` clears the setgid bits.
 */
export interface ArchiveWant extends Sourced, Unpacking {
  /** Absolute path; missing parents are created. When the archive changes, the task replaces the whole directory. */
  readonly to: string;
  /** The owner of the extracted files. Default: the task's user. */
  readonly owner?: string | undefined;
  /** The group of the extracted files. Default: the group of the task's user. */
  readonly group?: string | undefined;
  /** Mode of the directory itself. Default: unchanged; 0755 if new. */
  readonly mode?: Mode | undefined;
  /**
   * Replace the directory even if files were added or modified since the last extraction. Each such file is reported.
   * You do not need `force` for files that another task in the same step manages.
   */
  readonly force?: boolean | undefined;
}

export interface ArchiveState {
  readonly entry: Entry;
  /** The content of the stamp file; undefined if there is none. */
  readonly stamp?: string | undefined;
  /** True if the directory is not empty. */
  readonly full: boolean;
  /** The mount points in a directory that has another archive, as in `./data`. */
  readonly mounts?: readonly string[];
  readonly source?: SourceState;
  /** The files that were written after another archive was unpacked, or all if none was. */
  readonly local?: readonly string[];
  /** Those of them that other tasks write again. */
  readonly remade?: readonly string[];
}

export const archiveType: TaskType<ArchiveWant, ArchiveState> = {
  name: 'archive',
  argumentShape: SHAPES.ArchiveWant,
  title: (want) => `archive ${sourceName(want)} in ${want.to}`,
  resources: (want) => [
    {
      ...pathResource(
        want.to,
        { exists: true, type: 'directory', content: `archive ${stampOf(want)}` },
        want,
      ),
      claim: `archive ${fingerprint(stampOf(want), want.owner, want.group, want.mode)}`,
    },
  ],
  beside(now, { to }, step) {
    const remade = now.local ? remadeBy(step(), hostPath(to), now.local) : [];
    return remade.length > 0 ? { ...now, remade } : now;
  },
  undo: (want, { stamp, source }) =>
    stamp === stampOf(want) || stamp === stampOf(want, sourceSum(want, source, []))
      ? { files: [pathResource(want.to, { recurse: true })] }
      : { files: [fetchedResource(want.to, 'directory')], unmanaged: newLocalFiles(want.to) },
  localPaths: absoluteSource,
  validate,
  fact: (want) =>
    withOwnerAliases(
      want,
      defineFact({
        name: `archive in ${want.to}`,
        script: lines(
          sourceProbe(want),
          entryProbe(hostPath(want.to)),
          sh`if [ -d "$p" ]; then
  stamp=; full=empty
  if [ -f "$p"/${STAMP} ]; then IFS= read -r stamp <"$p"/${STAMP}; fi
  for f in "$p"/* "$p"/.[!.]* "$p"/..?*; do
    case \${f##*/} in ${besideName(hostPath(want.to))}*) continue ;; lost+found) [ -n "$(ls -A -- "$f" 2>/dev/null)" ] || continue ;; esac
    if [ -e "$f" ] || [ -L "$f" ]; then full=full; break; fi
  done
  printf '%s\n%s\n' "$full" "$stamp"
  if [ "$stamp" != ${stampOf(want)} ]; then
    ${listMounts(sh`"$p"`)}
    ${listLocalFiles}
  fi
fi`,
        ),
        parse: (reply) => parse(reply, want.to),
      }),
    ),
  accounts: accountsOf,
  programs: archivePrograms,
  diff,
  apply,
};

/**
 * Extracts a tar or zip archive into a dedicated directory.
 * @example
 * archive({ source: { url: 'https://example.org/app-1.4.tar.gz' }, to: '/opt/app', strip: 1 })
 */
export const archive = defineTask(archiveType);

function validate(want: ArchiveWant): void {
  const { to } = want;
  if (posix.dirname(hostPath(to)) === hostPath(to)) throw new Error(`an archive can't be unpacked as '/'`);
  validateAttributes(want);
  validateUnpacking(want);
  validateSource('an archive', want);
  if ('onHost' in want.source && hostPath(want.source.onHost).startsWith(`${hostPath(to)}/`))
    throw new Error(
      `${want.source.onHost} would be deleted, because all of ${to} is replaced: keep it in another directory`,
    );
}

function parse({ stdout }: Reply, to: string): ArchiveState {
  const {
    rows: [first, full, stamp, ...rest],
    ...source
  } = parseSource(stdout);
  const mounts = rest.filter((row) => row.startsWith('.'));
  // A mount point keeps the first, and has what an interrupted run left.
  const spared = mounts.includes('.') ? ['lost+found/', besideName(hostPath(to))] : [];
  const local = rest
    .flatMap((row) => /^local (.*)/.exec(row)?.[1] ?? [])
    .filter((name) => !spared.some((start) => name.startsWith(start)));
  return {
    entry: parseEntry(first, to),
    full: full === 'full',
    stamp: stamp || undefined,
    ...(mounts.length > 0 && { mounts }),
    ...source,
    ...(local.length > 0 && { local }),
  };
}

function diff(
  { entry, stamp, full: isFull, mounts, source, local = [], remade }: ArchiveState,
  want: ArchiveWant,
  pending: readonly Pending[],
): readonly Change[] {
  const full = isFull || isParent(pending, hostPath(want.to));
  const wanted = stamp === stampOf(want) ? stamp : stampOf(want, sourceSum(want, source, pending));
  if (entry.kind === 'dangling' || entry.kind === 'broken')
    throw new Error(`${want.to} is a dangling symbolic link`);
  if (exists(entry) && entry.kind !== 'directory')
    throw new Error(`${want.to} exists and is not a directory`);
  if (exists(entry) && stamp === wanted) return attributeChanges(entry, want);
  refuseMounts(
    hostPath(want.to),
    mounts?.filter((point) => point !== '.'),
  );
  if (full && stamp === undefined && !want.force) {
    throw new Error(
      `${want.to} contains files that no archive task unpacked: set force: true to replace them`,
    );
  }
  const managed = new Set(remade);
  const lost = local.filter((name) => !managed.has(name));
  if (lost.length > 0 && !want.force)
    throw new Error(
      `${want.to} has files that were written after its archive was unpacked: ${someOf(lost, 10)}: move them away, or set force: true to discard them`,
    );
  if (isParent(pending, hostPath(want.to)) && !want.force)
    throw new Error(`the contents of ${want.to} are not known yet`);
  return [
    { what: 'archive', from: stamp?.slice(0, 12) ?? 'absent', to: wanted.slice(0, 12) },
    ...losses('local file', local),
  ];
}

function apply(
  want: ArchiveWant,
  changes: readonly Change[],
  { mounts = [], source }: ArchiveState,
): Script | Apply {
  const { owner, group, mode } = want;
  const path = hostPath(want.to);
  if (!changes.some(({ what }) => what === 'archive')) {
    const whole = sh`"$path"`;
    return lines(
      sh`path=${path}`,
      setTreeAttributes(whole, { owner, group }),
      setAttributes(whole, { mode: directoryMode(mode) }),
    );
  }
  const sha256 = sourceSum(want, source, []);
  const { script, uploads } = obtain(want, sha256, sh`"$file"`);
  const fill = lines(script, unpack(want), writeStamp(stampOf(want, sha256)));
  return {
    script: replaceTree({ path, fill, attributes: want, isMountPoint: mounts.includes('.') }),
    uploads,
  };
}

/** Without a checksum, that of the source's address identifies the archive. */
function stampOf(want: ArchiveWant, sha256 = knownSum(want)): string {
  const { source, strip } = want;
  const args = tarArguments(want);
  return [
    sha256 ?? sha256Of(JSON.stringify(source)),
    ...(strip ? [`strip=${strip}`] : []),
    ...(args.length > 0 ? [`args=${sha256Of(JSON.stringify(args)).slice(0, 12)}`] : []),
  ].join(' ');
}
