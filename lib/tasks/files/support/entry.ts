import { type Script, sh } from '../../../util/sh.ts';

/** What exists at a path; symbolic links are followed. */
export interface Existing {
  readonly kind: 'file' | 'directory' | 'other';
  /** Bytes. */
  readonly size: number;
  /** Permission bits, as in 0o644. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** The owner's name, or `UNKNOWN`. */
  readonly user: string;
  readonly group: string;
}

/**
 * The state of a path: `orphan` has no parent directory, `dangling` is a symbolic link without a target, and
 * `broken` one whose target is in a directory that does not exist, so that nothing can be written through it.
 */
export type Entry = Existing | { readonly kind: 'absent' | 'orphan' | 'dangling' | 'broken' };

/** The format of `stat -L -c` for {@link parseEntry}. */
export const STAT_FORMAT = '%s:%f:%u:%g:%U:%G';

/**
 * Sets `$p` to the path and `$s` to a line that {@link parseEntry} reads, and prints the line. Starts one process if
 * the path exists, otherwise none.
 */
export function entryProbe(path: string | Script): Script {
  return sh`p=${path}
if [ -e "$p" ]; then s=$(stat -L -c ${STAT_FORMAT} -- "$p")
elif [ -L "$p" ]; then if readlink -f -- "$p" >/dev/null; then s=dangling; else s=broken; fi
elif [ -x "\${p%/*}/" ]; then s=absent
else d=\${p%/*}; while ! [ -d "$d/" ]; do d=\${d%/*}; done
  if ! [ -x "$d/" ]; then s=denied; else s=orphan; fi; fi
printf '%s\n' "$s"`;
}

const KINDS: ReadonlyMap<number, Existing['kind']> = new Map([
  [0o100000, 'file'],
  [0o040000, 'directory'],
]);

/** Parses the line of {@link entryProbe}. Throws if the user has no permission, or the line is invalid. */
export function parseEntry(line: string | undefined, path: string): Entry {
  if (line === 'absent' || line === 'orphan' || line === 'dangling' || line === 'broken')
    return { kind: line };
  if (line === 'denied') throw new Error(`no permission to access ${path}: the task needs another user`);
  const found = /^(\d+):([0-9a-f]+):(\d+):(\d+):([^:]*):([^:]*)$/.exec(line ?? '');
  if (!found) throw new Error(`unexpected output for ${path}: '${line ?? ''}'`);
  const [, size, raw, uid, gid, user = '', group = ''] = found;
  const bits = Number.parseInt(raw ?? '', 16);
  return {
    kind: KINDS.get(bits & 0o170000) ?? 'other',
    size: Number(size),
    mode: bits & 0o7777,
    uid: Number(uid),
    gid: Number(gid),
    user,
    group,
  };
}

/** A new file or directory that root creates. Check mode compares later tasks with it. */
export function newEntry(kind: 'file' | 'directory', mode: number): Existing {
  return { kind, size: 0, mode, uid: 0, gid: 0, user: 'root', group: 'root' };
}

/** Whether the path exists, with symbolic links followed. */
export function exists(entry: Entry): entry is Existing {
  return 'mode' in entry;
}

/** Whether the entry exists and is not world-readable. */
export function isPrivate(entry: Entry): boolean {
  return exists(entry) && (entry.mode & 0o004) === 0;
}
