// One table of import aliases for the loader and the type check.
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, parse } from 'node:path';
import type { PathsMatcher, TsConfigResult } from 'get-tsconfig';
import { packageFolders } from './compiler.ts';

/** Like `paths` in tsconfig.json, with absolute targets. A pattern without targets is resolved as a package. */
export type Aliases = Readonly<Record<string, readonly string[]>>;

/**
 * The aliases of `paths` and `baseUrl`. Only an alias that names an installed package replaces it: with `baseUrl`, a
 * playbook redis.ts still imports the package redis.
 */
export function aliasesOf({ path, config }: TsConfigResult, match: PathsMatcher | null): Aliases {
  if (match === null) return {};
  const patterns = ['*', ...Object.keys(config.compilerOptions?.paths ?? {})];
  // A pattern matches itself, which gives its targets with the wildcard in place.
  const aliases = patterns
    .map((pattern) => [pattern, match(pattern)] as const)
    .filter(([, to]) => to.length > 0);
  const installed = packageFolders(dirname(path));
  const packages = match('*')
    .filter((target) => target.endsWith('/*') && existsSync(dirname(target)))
    .flatMap((target) => readdirSync(dirname(target)).flatMap((entry) => [entry, parse(entry).name]))
    .filter((name) => !name.startsWith('.') && installed.some((folder) => existsSync(join(folder, name))));
  return Object.fromEntries([
    ...packages.flatMap((name) => [name, `${name}/*`]).map((pattern) => [pattern, []] as const),
    ...aliases,
  ]);
}
