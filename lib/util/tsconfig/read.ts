// Finds and reads the tsconfig.json of a user's file.
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { TsConfigJson, TsConfigResult } from 'get-tsconfig';
import { messageOf } from '../errors.ts';
import { ancestors } from '../files/ancestors.ts';
import { isUntrusted } from '../files/untrusted.ts';
import { packageRoot } from '../package.ts';
import { type Aliases, aliasesOf } from './aliases.ts';
import { versionDefaults } from './compiler.ts';

/** A tsconfig.json, merged with the files that it extends. */
export interface Tsconfig extends TsConfigResult {
  /** Its compiler options, with the defaults of the project's version of TypeScript. */
  readonly options: TsConfigJson.CompilerOptions;
  readonly aliases: Aliases;
  /** The texts that it was read from, for cache keys. */
  readonly texts: readonly string[];
}

/** Both fields are missing for a file outside of a TypeScript project. */
export interface TsconfigLookup {
  readonly tsconfig?: Tsconfig;
  /** Which tsconfig.json is not used, and why. */
  readonly problem?: string;
}

/** The nearest tsconfig.json above a file. If that does not include the file and one of its `references` does, that reference. */
export async function tsconfigFor(given: string): Promise<TsconfigLookup> {
  const file = existsSync(given) ? realpathSync(given) : given;
  if (file.includes('/node_modules/') || file.startsWith(join(packageRoot, 'playbooks/'))) return {};
  const path = ancestors(dirname(file))
    .map((folder) => join(folder, 'tsconfig.json'))
    .find(existsSync);
  if (path === undefined) return {};
  try {
    // Its aliases would decide which code runs.
    if (isUntrusted(path)) throw new Error('it belongs to another user, and its directory is world-writable');
    return { tsconfig: await read(path, file) };
  } catch (thrown) {
    return { problem: `${path} is not used: ${messageOf(thrown)}` };
  }
}

/** The cache of get-tsconfig, which by itself reads only UTF-8. tsc also reads UTF-16 with a byte order mark. */
class DecodedFiles extends Map<string, string> {
  override get(key: string): string | undefined {
    const [, path] = /^readFileSync:(.*):utf8$/s.exec(key) ?? [];
    if (path !== undefined && !this.has(key)) {
      const bytes = readFileSync(path);
      const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)];
      this.set(key, new TextDecoder(encoding).decode(bytes));
    }
    return super.get(key);
  }
}

async function read(nearest: string, file: string): Promise<Tsconfig> {
  const { createFilesMatcher, createPathsMatcher, parseTsconfig } = await import('get-tsconfig');
  const reads = new DecodedFiles();
  const parse = (path: string): TsConfigResult => ({ path, config: parseTsconfig(path, reads) });
  const includesFile = (each: TsConfigResult): boolean => createFilesMatcher(each, true)(file) !== undefined;
  const root = parse(nearest);
  const references = referencesOf(root);
  const found =
    (references.length > 0 && !includesFile(root) && references.map(parse).find(includesFile)) || root;
  return {
    ...found,
    options: { ...versionDefaults(dirname(found.path)), ...found.config.compilerOptions },
    texts: [...reads.values()].filter((result) => typeof result === 'string'),
    aliases: aliasesOf(found, createPathsMatcher(found)),
  };
}

function referencesOf({ path, config }: TsConfigResult): readonly string[] {
  return (config.references ?? [])
    .map((reference) => resolve(dirname(path), reference.path))
    .map((target) => (target.endsWith('.json') ? target : join(target, 'tsconfig.json')))
    .filter(existsSync);
}
