import { lstatSync, readdirSync, readlinkSync, statSync } from 'node:fs';
import { UnreadSource } from '../../../model/unread-source.ts';
import type { Origin } from '../../../util/secrets/origin.ts';
import { type Decrypted, sourceFile } from '../../files/support/source-file.ts';
import type { IsExcluded } from './exclude.ts';

/** The most entries of a tree: their states must fit into one answer of the host. */
export const MAX_ENTRIES = 100_000;

/** A file, directory or link of a tree on the controller. */
export interface SourceEntry {
  /** `.` for the tree itself, or else as in `./a/b`. */
  readonly name: string;
  readonly type: 'file' | 'directory' | 'link';
  /** The checksum of a file, or the target of a link. */
  readonly content?: string;
  readonly size: number;
  readonly mode: number;
  readonly decrypted?: Decrypted | undefined;
  readonly secrecy?: Origin | undefined;
}

/** The entries of a tree, each directory before its contents. Throws if one can't be copied. */
export function readTree(root: string, isExcluded: IsExcluded, decrypt = true): readonly SourceEntry[] {
  const stats = statSync(root, { throwIfNoEntry: false });
  if (stats === undefined)
    throw new UnreadSource(new Error(`there is no directory ${root} on the controller`));
  if (!stats.isDirectory()) throw new Error(`${root} is not a directory: use file({ source })`);
  const entries: SourceEntry[] = [];
  const visit = (folder: string): void => {
    entries.push({ name: folder, type: 'directory', size: 0, mode: 0o755 });
    const all = readdirSync(`${root}/${folder}`, { withFileTypes: true });
    for (const each of all.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const name = `${folder}/${each.name}`;
      if (isExcluded(name, each.isDirectory())) continue;
      if (entries.length > MAX_ENTRIES)
        throw new Error(`${root} has more than ${MAX_ENTRIES} entries: pack it, and use archive()`);
      const path = `${root}${name.slice(1)}`;
      if (name.includes('\ufffd')) throw new Error(`the name of ${path} is not UTF-8: rename or exclude it`);
      if (each.isDirectory()) visit(name);
      else entries.push(entryOf(name, path, decrypt));
    }
  };
  visit('.');
  return entries;
}

function entryOf(name: string, path: string, decrypt: boolean): SourceEntry {
  const stats = lstatSync(path);
  const { size, mode } = stats;
  if (stats.isSymbolicLink()) return { name, type: 'link', content: readlinkSync(path), size, mode: 0o777 };
  if (!stats.isFile()) throw new Error(`${path} is a device, a socket or a pipe: exclude it`);
  const file = sourceFile(path, decrypt, stats);
  return {
    name,
    type: 'file',
    content: file.sha256,
    size: file.size,
    mode: mode & 0o7777,
    decrypted: file.decrypted,
    secrecy: file.secrecy,
  };
}

/** The name of the directory that contains an entry; empty for the tree itself. */
export function folderOf(name: string): string {
  return name.slice(0, Math.max(0, name.lastIndexOf('/')));
}

/** The mode of a new entry if the task sets none. A decrypted file or a private key is private. */
export function defaultMode({ mode, secrecy }: SourceEntry): number {
  return (mode & 0o100 ? 0o755 : 0o644) & (secrecy ? 0o700 : 0o777);
}
