import { posix } from 'node:path';
import { defineFact, type Reply } from '../model/fact.ts';
import {
  type Apply,
  type Change,
  defineTask,
  type Pending,
  type TaskType,
  uploadedPath,
} from '../model/task.ts';
import { lines, type Script, sh } from '../util/sh.ts';
import { accountsOf, attributeChanges, setAttributes, validateAttributes } from './support/attributes.ts';
import { localFile } from './support/checksum.ts';
import { absoluteSource, download, type FileSource, validateSource } from './support/download.ts';
import { type Entry, entryProbe, exists, parseEntry } from './support/entry.ts';
import { fingerprint } from './support/fingerprint.ts';
import { listMounts, refuseMounts } from './support/mounts.ts';
import { besideName, hostPath } from './support/paths.ts';
import { isParent } from './support/pending.ts';
import { ownTree, replaceTree, STAMP } from './support/replace-tree.ts';

/** A tar archive (plain, gz, bz2 or xz, if the host's tar supports it), unpacked into a directory of its own. */
export interface ArchiveWant {
  /** The archive: a path on the controller, or a URL that the host downloads. */
  readonly source: FileSource;
  /** The archive's checksum in hex; always checked. */
  readonly sha256: string;
  /** Absolute path; missing parents are created. A different archive replaces the whole directory. */
  readonly to: string;
  /** Number of leading path components to remove from the members' names. */
  readonly strip?: number | undefined;
  /** Owner and group of everything that is unpacked. */
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
  /** Mode of the directory itself. Default 0755. */
  readonly mode?: string | undefined;
  /** Replace a directory that was not unpacked by this task, with all its contents. */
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
}

export const archiveType: TaskType<ArchiveWant, ArchiveState> = {
  name: 'archive',
  title: ({ to, source }) =>
    `archive ${posix.basename('path' in source ? source.path : new URL(source.url).pathname)} in ${to}`,
  claims: (want) => ({
    [`file ${hostPath(want.to)}`]: `archive ${fingerprint(stampOf(want), want.owner, want.group, want.mode)}`,
  }),
  localPaths: absoluteSource,
  validate,
  fact: (want) =>
    defineFact({
      name: `archive in ${want.to}`,
      script: lines(
        entryProbe(hostPath(want.to)),
        sh`if [ -d "$p" ]; then
  stamp=; full=empty
  if [ -f "$p"/${STAMP} ]; then IFS= read -r stamp <"$p"/${STAMP}; fi
  for f in "$p"/* "$p"/.[!.]* "$p"/..?*; do
    case \${f##*/} in ${besideName(hostPath(want.to))}*) continue ;; lost+found) [ -n "$(ls -A -- "$f" 2>/dev/null)" ] || continue ;; esac
    if [ -e "$f" ] || [ -L "$f" ]; then full=full; break; fi
  done
  printf '%s\n%s\n' "$full" "$stamp"
  if [ "$stamp" != ${stampOf(want)} ]; then ${listMounts(sh`"$p"`)}; fi
fi`,
      ),
      parse: (reply) => parse(reply, want.to),
    }),
  accounts: accountsOf,
  diff,
  apply,
};

/** An unpacked tar archive from the controller or a URL; its sha256 is always checked. */
export const archive = defineTask(archiveType);

function validate(want: ArchiveWant): void {
  const { source, sha256, to, strip } = want;
  if (posix.dirname(hostPath(to)) === hostPath(to)) throw new Error(`an archive can't be unpacked as '/'`);
  validateAttributes(want);
  if (strip !== undefined && (!Number.isInteger(strip) || strip < 0))
    throw new Error('strip must be a whole number, 0 or more');
  validateSource('an archive', source, sha256);
}

function parse({ stdout }: Reply, to: string): ArchiveState {
  const [first, full, stamp, ...mounts] = stdout.split('\n');
  return {
    entry: parseEntry(first, to),
    full: full === 'full',
    stamp: stamp || undefined,
    ...(mounts.length > 0 && { mounts }),
  };
}

function diff(
  { entry, stamp, full: isFull, mounts }: ArchiveState,
  want: ArchiveWant,
  pending: readonly Pending[],
): readonly Change[] {
  const full = isFull || isParent(pending, hostPath(want.to));
  const to = want.sha256.toLowerCase().slice(0, 12);
  if (entry.kind === 'dangling' || entry.kind === 'broken')
    throw new Error(`${want.to} is a dangling symbolic link`);
  if (exists(entry) && entry.kind !== 'directory')
    throw new Error(`${want.to} exists and is not a directory`);
  if (exists(entry) && stamp === stampOf(want)) return attributeChanges(entry, want);
  refuseMounts(
    hostPath(want.to),
    mounts?.filter((point) => point !== '.'),
  );
  if (full && stamp === undefined && !want.force) {
    throw new Error(
      `${want.to} contains files that no archive task unpacked: set force: true to replace them`,
    );
  }
  return [{ what: 'archive', from: stamp?.slice(0, 12) ?? 'absent', to }];
}

function apply(want: ArchiveWant, changes: readonly Change[], { mounts = [] }: ArchiveState): Script | Apply {
  const { source, owner, group, mode } = want;
  const path = hostPath(want.to);
  if (!changes.some(({ what }) => what === 'archive')) {
    const whole = sh`"$path"`;
    return lines(sh`path=${path}`, ownTree(whole, { owner, group }), setAttributes(whole, { mode }));
  }
  const local =
    'path' in source ? { from: localFile(source.path).path, sha256: want.sha256.toLowerCase() } : undefined;
  const fill = lines(
    'url' in source
      ? lines(
          download(source.url, want.sha256.toLowerCase(), sh`"$file"`, 'give the archive as a path'),
          sh`archive=$file`,
        )
      : sh`archive=${uploadedPath({ sha256: want.sha256.toLowerCase() })}`,
    // Not every tar detects the compression of its input. `cd`, because -C interprets backslashes.
    sh`case $(od -A n -t x1 -N 6 <"$archive" | tr -d ' \n') in
  1f8b*) packed=-z ;;
  425a68*) packed=-j ;;
  fd377a585a00) packed=-J ;;
  28b52ffd*) packed=--zstd ;;
  *) packed= ;;
esac
(
cd "$new"
tar -x -o \${packed:+"$packed"} -f - ${want.strip ? [`--strip-components=${want.strip}`] : []} <"$archive"
)
if [ -z "$(ls -A -- "$new")" ]; then
  printf '%s: %s was not changed\n' ${want.strip ? `strip: ${want.strip} leaves nothing of the archive` : 'the archive is empty'} "$path" >&2; exit 1
fi
printf '%s\n' ${stampOf(want)} >"$new"/${STAMP}`,
  );
  const script = replaceTree({ path, fill, attributes: want, isMountPoint: mounts.includes('.') });
  return local ? { script, uploads: [local] } : script;
}

function stampOf({ sha256, strip }: ArchiveWant): string {
  return [sha256.toLowerCase(), ...(strip ? [`strip=${strip}`] : [])].join(' ');
}
