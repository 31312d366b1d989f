import type { Mode } from '../../../util/shapes/scalars.ts';
import { type Attributes, octal } from '../../files/support/attributes.ts';
import type { BackupLocation } from '../../files/support/backup.ts';
import type { Existing } from '../../files/support/entry.ts';
import type { SourceEntry } from './source.ts';

/**
 * The task synchronizes a directory from the controller. It sends the files that differ, and replaces each atomically.
 * Symbolic links are copied as links. A new file gets mode 0644, or 0755 if its source is executable. Only the owner
 * can read a new private key. An existing file keeps its owner, mode and ACL, but becomes executable with its source.
 * `--diff` shows the changes to at most 50 files.
 */
export interface TreeWant extends BackupLocation {
  /** A directory on the controller, relative to the calling file. Its contents are copied. */
  readonly source: string;
  /** If false, a file that is encrypted with Ansible Vault is copied without decryption. Default `true`. */
  readonly decrypt?: boolean | undefined;
  /** Absolute path of the directory on the host; missing parents are created. */
  readonly path: string;
  /** Delete files that are not in the source, except excluded paths and nested mounts. */
  readonly delete?: boolean | undefined;
  /**
   * Paths that are neither copied nor removed, as rsync patterns such as `*.log`. `cache/` matches only directories,
   * and `/tmp` only at the top.
   */
  readonly exclude?: string | readonly string[] | undefined;
  /** If a destination path is a symbolic link, write to the link's target. It cannot be combined with `delete`. */
  readonly follow?: boolean | undefined;
  /** The owner of all files and directories. Default: unchanged. */
  readonly owner?: string | undefined;
  /** The group of all files and directories. Default: unchanged. */
  readonly group?: string | undefined;
  /** The mode of all files; `'preserve'` copies the mode of each source file. Default: unchanged. */
  readonly mode?: Mode | 'preserve' | undefined;
  /** The mode of all directories. Default: unchanged; 0755 if new. */
  readonly directoryMode?: Mode | undefined;
  /** Keep each replaced file as `PATH.YYYYmmdd-HHMMSS~`. It cannot be combined with `delete`. */
  readonly backup?: boolean | undefined;
}

/** The attributes that the task names for an entry. */
export function namedAttributes(
  { owner, group, mode, directoryMode }: TreeWant,
  entry: SourceEntry,
): Attributes {
  if (entry.type === 'link') return {};
  if (entry.type === 'directory') return { owner, group, mode: directoryMode };
  return { owner, group, mode: mode === 'preserve' ? octal(entry.mode) : mode };
}

/** The same, and the mode that makes a program executable for those who can read it. */
export function wantedAttributes(want: TreeWant, entry: SourceEntry, now: Existing): Attributes {
  const named = namedAttributes(want, entry);
  const lacksBits =
    entry.type === 'file' && named.mode === undefined && (entry.mode & ~now.mode & 0o100) !== 0;
  return lacksBits ? { ...named, mode: octal(now.mode | 0o100 | ((now.mode & 0o044) >> 2)) } : named;
}
