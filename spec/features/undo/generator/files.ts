import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';

export interface FileState {
  /** With the type. */
  readonly mode: number;
  readonly owner: string;
  /** The content of a file, or the target of a link. */
  readonly content: string | undefined;
}

export type Files = ReadonlyMap<string, FileState>;

/** Reads a path and everything below it, without any code of ts-play. */
export function readFiles(path: string, found = new Map<string, FileState>()): Files {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return found;
  const target = stats.isSymbolicLink() ? `-> ${readlinkSync(path)}` : undefined;
  const content = stats.isFile() ? readFileSync(path, 'latin1') : target;
  found.set(path, { mode: stats.mode, owner: `${stats.uid}:${stats.gid}`, content });
  for (const name of stats.isDirectory() ? readdirSync(path) : []) readFiles(`${path}/${name}`, found);
  return found;
}

export function changedPaths(one: Files, other: Files): readonly string[] {
  const paths = new Set([...one.keys(), ...other.keys()]);
  return [...paths].filter((path) => JSON.stringify(one.get(path)) !== JSON.stringify(other.get(path)));
}
