// Starting Ansible takes longer than a converged run, so its answers are kept until a file that they depend on changes.
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { defaultCacheDir } from '../../../run/options.ts';
import { storeInCache } from '../../../util/files/cache-files.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { sha256Of } from '../../../util/sha256.ts';

/** Raise it when the shape or the meaning of an entry changes. */
const FORMAT = 1;

/** A value, and the paths that decide it. These need not exist. */
export interface Computed<T> {
  readonly value: T;
  readonly watched: readonly string[];
}

interface Entry<T> {
  readonly format: number;
  readonly stamps: Readonly<Record<string, string>>;
  readonly value: T;
}

/** The stored value, or else the one that is computed and stored now. Key and value are JSON. */
export function cached<T>(key: unknown, compute: () => Computed<T>): T {
  return recall<T>(key) ?? store(key, compute());
}

/** The stored value; undefined if there is none, or if a watched path has changed, appeared or vanished. */
export function recall<T>(key: unknown): T | undefined {
  try {
    const { format, stamps, value } = JSON.parse(readFileSync(fileOf(key), 'utf8')) as Entry<T>;
    const isValid = format === FORMAT && Object.entries(stamps).every(([path, was]) => stampOf(path) === was);
    return isValid ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Stores a value, if the cache can be written. @returns the value */
export function store<T>(key: unknown, { value, watched }: Computed<T>): T {
  const stamps = Object.fromEntries(watched.map((path) => [path, stampOf(path)]));
  const entry: Entry<T> = { format: FORMAT, stamps, value };
  storeInCache(fileOf(key), JSON.stringify(entry));
  return value;
}

function fileOf(key: unknown): string {
  return join(defaultCacheDir(), 'ansible', `${sha256Of(JSON.stringify([FORMAT, key]))}.json`);
}

/** An installer can keep a file's time of modification, but not that of its inode. */
function stampOf(path: string): string {
  const found = orUndefined(() => statSync(path, { throwIfNoEntry: false }));
  return found === undefined ? '' : `${found.ino} ${found.size} ${found.ctimeMs}`;
}
