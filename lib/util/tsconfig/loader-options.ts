// Applies a tsconfig.json to jiti, the loader of the user's code.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { JitiOptions } from 'jiti';
import { cachedFile, storeInCache } from '../files/cache-files.ts';
import { orUndefined } from '../or-undefined.ts';
import { version } from '../package.ts';
import { sha256Of } from '../sha256.ts';
import type { Aliases } from './aliases.ts';
import type { Tsconfig } from './read.ts';
import { emitOptions, type Transform, transpiler, withBabel } from './transpile.ts';

/** The version of the compiled code in the cache. */
const FORMAT = 1;

/** @param cache the folder for compiled code */
export function loaderOptions(tsconfig: Tsconfig | undefined, cache: string | false): JitiOptions {
  const emit = tsconfig && emitOptions(tsconfig.options);
  const transform: Transform = emit ? transpiler(emit) : (file) => withBabel(file);
  return {
    // jiti's own cache throws on a full disk, and its files are not private.
    fsCache: false,
    interopDefault: false,
    transform: cache ? cached(transform, emit, cache) : transform,
    ...(tsconfig && {
      tsconfigPaths: Object.keys(tsconfig.aliases).length > 0 && aliasFolder(tsconfig.aliases, cache),
    }),
  };
}

/** An entry has the latest code of a file. Its last line identifies the source and the compilers. */
function cached(transform: Transform, settings: unknown, folder: string): Transform {
  const compilers = [FORMAT, version(), createRequire(import.meta.url)('jiti/package.json').version];
  return (file) => {
    const { source, ...options } = file;
    const path = join(folder, `${sha256Of(JSON.stringify([options, settings]), 32)}.js`);
    const end = `\n// ${sha256Of(`${compilers} ${source}`)}\n`;
    const entry = orUndefined(() => readFileSync(path, 'utf8'));
    if (entry?.endsWith(end)) return { code: entry.slice(0, -end.length) };
    const result = transform(file);
    if (!result.error) storeInCache(path, result.code + end);
    return result;
  };
}

/** jiti takes wildcard aliases only from a tsconfig.json, which it parses again for each module: this one has nothing else. */
function aliasFolder(aliases: Aliases, cache: string | false): string {
  const withCode = Object.entries(aliases).map(([pattern, targets]) => [
    pattern,
    targets.filter((target) => !/\.d\.[cm]?ts$/.test(target)),
  ]);
  const paths = { ...Object.fromEntries(withCode), '/*': [], 'ts-play/playbooks/*': [] };
  const text = JSON.stringify({ compilerOptions: { paths } });
  return dirname(cachedFile(cache, join(`aliases-${sha256Of(text, 16)}`, 'tsconfig.json'), text));
}
