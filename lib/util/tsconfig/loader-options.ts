// Applies a tsconfig.json to jiti, the loader of the user's code.
import { existsSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { JitiOptions } from 'jiti';
import { privateFolder, writePrivate } from '../files/private-file.ts';
import { sha256Of } from '../sha256.ts';
import type { Aliases } from './aliases.ts';
import type { Tsconfig } from './read.ts';
import { emitOptions, transpiler, withBabel } from './transpile.ts';

/** @param cache the folder for compiled code; its name must contain {@link loaderKey} */
export function loaderOptions(tsconfig: Tsconfig | undefined, cache: string | false): JitiOptions {
  const options = { fsCache: cache, interopDefault: false };
  if (tsconfig === undefined) return { ...options, transform: (file) => withBabel(file) };
  return {
    ...options,
    transform: transpiler(emitOptions(tsconfig.options)),
    tsconfigPaths:
      Object.keys(tsconfig.aliases).length > 0 && aliasFolder(tsconfig.aliases, cache || temporaryFolder()),
  };
}

/** Differs for settings that compile the same source differently. */
export function loaderKey({ options }: Tsconfig): string {
  return sha256Of(JSON.stringify(emitOptions(options)), 16);
}

/** jiti takes wildcard aliases only from a tsconfig.json, which it parses again for each module: this one has nothing else. */
function aliasFolder(aliases: Aliases, parent: string): string {
  const withCode = Object.entries(aliases).map(([pattern, targets]) => [
    pattern,
    targets.filter((target) => !/\.d\.[cm]?ts$/.test(target)),
  ]);
  const paths = { ...Object.fromEntries(withCode), '/*': [], 'ts-play/playbooks/*': [] };
  const text = JSON.stringify({ compilerOptions: { paths } });
  const file = join(parent, `aliases-${sha256Of(text, 16)}`, 'tsconfig.json');
  if (!existsSync(file)) {
    privateFolder(dirname(file));
    // Another process may read it at the same time.
    writePrivate(`${file}.${process.pid}`, text);
    renameSync(`${file}.${process.pid}`, file);
  }
  return dirname(file);
}

let temporary: string | undefined;

/** It lasts as long as the process, because loaded code can import more at any time. */
function temporaryFolder(): string {
  if (temporary !== undefined) return temporary;
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-aliases-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  temporary = folder;
  return folder;
}
