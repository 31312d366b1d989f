import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** A bundle in CommonJS has no URL. */
const url: string | undefined = import.meta.url;

/** The folder of this package: where package.json is. In a program's bundle it is some other folder. */
export const packageRoot: string = findRoot(url ? dirname(fileURLToPath(url)) : '/');

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly exports: Readonly<Record<string, string | { readonly types: string }>>;
  readonly dependencies: Readonly<Record<string, string>>;
}

/** The package.json of this package. @throws Error in a program's bundle */
export function ownManifest(): Manifest {
  const manifest = readManifest();
  if (manifest) return manifest;
  throw new Error(
    "ts-play is part of a bundle, but this needs the files of its package: keep it external, as with esbuild's --external:ts-play, and install it beside the bundle",
  );
}

/** For code that needs the files of the package. @throws Error in a program's bundle */
export function refuseBundled(): void {
  ownManifest();
}

export function version(): string {
  return readManifest()?.version ?? 'bundled';
}

function readManifest(): Manifest | undefined {
  const file = join(packageRoot, 'package.json');
  const manifest = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Manifest) : undefined;
  return manifest?.name === 'ts-play' ? manifest : undefined;
}

/** The declarations of everything that can be imported, by specifier: `ts-play`, `ts-play/roles/*`. */
export function exportedTypes(): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(ownManifest().exports).flatMap(([path, entry]) =>
      typeof entry === 'string' ? [] : [[`ts-play${path.slice(1)}`, join(packageRoot, entry.types)] as const],
    ),
  );
}

function findRoot(folder: string): string {
  return folder === dirname(folder) || existsSync(join(folder, 'package.json'))
    ? folder
    : findRoot(dirname(folder));
}
