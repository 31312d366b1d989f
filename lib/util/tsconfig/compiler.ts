// The TypeScript compiler of ts-play, and the one that a project has installed.
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { TsConfigJson } from 'get-tsconfig';
import { ancestors } from '../files/ancestors.ts';

/** The language and the library of Node.js 26. The library `esnext` has functions that it lacks, such as `Iterator.zip`. */
export const NODE_LANGUAGE = {
  target: 'es2025',
  lib: [
    'es2026',
    'esnext.date',
    'esnext.disposable',
    'esnext.intl',
    'esnext.sharedmemory',
    'esnext.temporal',
  ],
} as const;

/** The script that starts the compiler of ts-play. */
export function tscScript(): string {
  return join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin', 'tsc');
}

/** The `node_modules` folders in which code in a folder finds packages, nearest first. */
export function packageFolders(folder: string): readonly string[] {
  return ancestors(folder)
    .map((each) => join(each, 'node_modules'))
    .filter(existsSync);
}

/** The defaults that TypeScript 6 has changed, if the project in a folder has an older version. */
export function versionDefaults(folder: string): TsConfigJson.CompilerOptions {
  const manifest = packageFolders(folder)
    .map((each) => join(each, 'typescript/package.json'))
    .find(existsSync);
  if (manifest === undefined) return {};
  const { version } = JSON.parse(readFileSync(manifest, 'utf8')) as { readonly version: string };
  return Number.parseInt(version, 10) < 6
    ? { strict: false, types: ['*'], target: 'es5', noUncheckedSideEffectImports: false }
    : {};
}

/** The value of `useDefineForClassFields`, whose default depends on the target. */
export function hasStandardClassFields({
  useDefineForClassFields,
  target = 'esnext',
}: TsConfigJson.CompilerOptions): boolean {
  return useDefineForClassFields ?? !/^es(?:\d|201\d|202[01])$/.test(target);
}
