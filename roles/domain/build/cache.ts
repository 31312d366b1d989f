import { createHash } from 'node:crypto';
import { createReadStream, rmSync } from 'node:fs';
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';

/** A build in the controller's cache. */
export interface Artifact {
  /** Absolute path of the archive. */
  readonly path: string;
  /** Hex. */
  readonly sha256: string;
}

/** Metadata that is stored next to a cached build. */
export interface Label {
  readonly name: string;
  readonly version: string;
  readonly platform: string;
  readonly sha256: string;
}

/** The path of the cached archive of a build. */
export function cachePath(cacheDir: string, print: string): string {
  return join(cacheDir, 'builds', `${print}.tar.gz`);
}

/** By cache directory: where this process keeps the builds that the cache had no space for. */
const spareDirs = new Map<string, string>();

/** Finds a build in the cache. `damaged` if its checksum is wrong, undefined if there is none. */
export async function lookUp(cacheDir: string, print: string): Promise<Artifact | 'damaged' | undefined> {
  const spare = spareDirs.get(cacheDir);
  return (spare && (await lookUpIn(spare, print))) || lookUpIn(cacheDir, print);
}

async function lookUpIn(cacheDir: string, print: string): Promise<Artifact | 'damaged' | undefined> {
  const path = cachePath(cacheDir, print);
  try {
    const label: unknown = JSON.parse(await readFile(labelPath(cacheDir, print), 'utf8'));
    const sha256 = await sha256Of(path);
    return isLabel(label) && label.sha256 === sha256 ? { path, sha256 } : 'damaged';
  } catch (error) {
    // Without a label the copy was interrupted: the archive doesn't count.
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? undefined : 'damaged';
  }
}

/** Calls `store` with the cache directory. If that is full or read-only, it uses one that lasts as long as the process. */
export async function withCacheSpace<T>(cacheDir: string, store: (dir: string) => Promise<T>): Promise<T> {
  const spare = async (parent: string) => {
    const dir = await mkdtemp(join(parent, 'ts-play-builds-'));
    process.once('exit', () => rmSync(dir, { recursive: true, force: true }));
    const stored = await store(dir);
    spareDirs.set(cacheDir, dir);
    return stored;
  };
  const orElse = (next: () => Promise<T>) => (error: NodeJS.ErrnoException) =>
    error.syscall === undefined ? Promise.reject(error) : next();
  // The temporary directory is often on the same disk.
  return store(spareDirs.get(cacheDir) ?? cacheDir)
    .catch(orElse(() => spare(tmpdir())))
    .catch(orElse(() => spare('/dev/shm')));
}

/** Writes the label of the archive at {@link cachePath}. An archive without a label is ignored. */
export async function keep(cacheDir: string, print: string, label: Label): Promise<Artifact> {
  const path = labelPath(cacheDir, print);
  const temporary = `${path}.${process.pid}-${Date.now()}`;
  try {
    await writeFile(temporary, `${JSON.stringify(label)}\n`, { mode: 0o600 });
    await rename(temporary, path);
  } finally {
    await rm(temporary, { force: true });
  }
  return { path: cachePath(cacheDir, print), sha256: label.sha256 };
}

function labelPath(cacheDir: string, print: string): string {
  return join(cacheDir, 'builds', `${print}.json`);
}

async function sha256Of(path: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(path), hash);
  return hash.digest('hex');
}

function isLabel(value: unknown): value is Label {
  return typeof value === 'object' && value !== null && 'sha256' in value;
}
