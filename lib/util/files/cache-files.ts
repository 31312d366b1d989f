// Writes to the cache, whose disk may be full or read-only.
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { inputError, messageOf } from '../errors.ts';
import { orUndefined } from '../or-undefined.ts';
import { randomHex } from '../random-hex.ts';
import { privateFolder, writePrivate } from './private-file.ts';

/** The temporary folder is often on the same disk as the cache. */
const MEMORY = '/dev/shm';
const spareFolders = new Map<string, string>();

/** Stores an entry that can be computed again, whole or not at all. @returns whether it was stored */
export function storeInCache(path: string, text: string): boolean {
  return orUndefined(() => writeWhole(path, text)) !== undefined;
}

/** The path of a file that another program must read. @param name depends on the text */
export function cachedFile(cache: string | false, name: string, text: string): string {
  return inFolderWithSpace(cache, (folder) => {
    const path = join(folder, name);
    return orUndefined(() => readFileSync(path, 'utf8')) === text ? path : writeWhole(path, text);
  });
}

/**
 * Calls `write` with the cache's folder, and if that fails, with temporary folders.
 * @throws PlayError `input` if no folder can be written
 */
export function inFolderWithSpace<T>(cache: string | false, write: (folder: string) => T): T {
  const failures: string[] = [];
  for (const place of new Set([...(cache ? [cache] : []), tmpdir(), MEMORY])) {
    try {
      return write(place === cache ? cache : spareFolder(place));
    } catch (error) {
      failures.push(`${place}: ${messageOf(error)}`);
    }
  }
  throw inputError('no directory for temporary files can be written', {
    why: failures.join('\n'),
    next: 'free some disk space, or set TMPDIR to a directory on another disk',
  });
}

/** A new private folder with the files that `fill` writes. The caller removes it. */
export function scratchFolder(cache: string | false, fill: (folder: string) => void): string {
  return inFolderWithSpace(cache, (parent) => {
    privateFolder(parent);
    const folder = mkdtempSync(join(parent, 'scratch-'));
    try {
      fill(folder);
      return folder;
    } catch (error) {
      rmSync(folder, { recursive: true, force: true });
      throw error;
    }
  });
}

/** It lasts as long as the process, because loaded code can import more at any time. */
export function spareFolder(parent: string): string {
  const known = spareFolders.get(parent);
  if (known !== undefined && existsSync(known)) return known;
  const folder = mkdtempSync(join(parent, 'ts-play-cache-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  spareFolders.set(parent, folder);
  return folder;
}

/** Another process may read the file at the same time. @returns its path */
function writeWhole(path: string, text: string): string {
  privateFolder(dirname(path));
  const part = `${path}.${randomHex(6)}`;
  try {
    writePrivate(part, text);
    renameSync(part, path);
    return path;
  } catch (error) {
    rmSync(part, { force: true });
    throw error;
  }
}
