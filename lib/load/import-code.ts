import { existsSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { createJiti, type Jiti } from 'jiti';
import * as library from '../index.ts';
import { forModule } from '../model/slips/ansible-names.ts';
import { inputError, type Place, PlayError, reasonOf } from '../util/errors.ts';
import { packageRoot } from '../util/package.ts';
import { isInRun, perRun } from '../util/run-scope.ts';
import { ownPlace } from '../util/stack.ts';
import { didYouMean } from '../util/text/nearest.ts';
import { codeCache, withPrivateCode } from './code-cache.ts';
import { loader } from './loader.ts';
import { missingModule } from './missing-module.ts';

/** Modules by specifier. An entry may be a getter that loads its module. */
type Modules = Readonly<Record<string, object>>;

/** A file of the user's code. */
export interface ImportedCode {
  /** Its default export. */
  readonly exported: unknown;
  /** The user's files that it was loaded from, itself included. */
  readonly files: readonly string[];
}

/** Files are loaded one after the other, so that an error in a timer belongs to one of them. */
let last: Promise<unknown> = Promise.resolve();
/** The user's files that the current run has loaded, and those of the run that loaded last. */
export const filesOfRun = perRun(() => new Set<string>());
let cached = new Set<string>();

/**
 * Imports a TypeScript or JavaScript file; caches the compiled code in `cacheDir`.
 * @param what what the file is, for errors: `playbook`, `inventory` or `configuration`
 * @param modules what it can import in addition to `ts-play`
 * @throws PlayError `input` with the place of an error that the code throws
 */
export async function importCode(
  path: string,
  what: string,
  cacheDir: string,
  modules: readonly Modules[] = [],
): Promise<ImportedCode> {
  const jiti = loaderFor(path, cacheDir, modules);
  // Outside of a run, a file has nothing to do with those that were loaded before.
  const files = isInRun() ? filesOfRun() : new Set<string>();
  const load = last.then(() =>
    withPrivateCode(cacheDir, () =>
      afresh(jiti.cache, files, () => loader().whileLoading(path, () => importNow(jiti, path))),
    ),
  );
  last = load.catch(() => {});
  const loaded = await load.catch((thrown: unknown) => {
    throw thrownBy(thrown, path, what, ['ts-play', ...modules.flatMap(Object.keys)]);
  });
  return { exported: loaded.default, files: [...new Set([path, ...files])] };
}

/** The first text of each file in JavaScript. */
const firstTexts = new Map<string, string>();

/** Node.js never forgets an ES module that it has loaded itself, so an edited one is compiled like TypeScript. */
async function importNow(jiti: Jiti, path: string): Promise<{ readonly default?: unknown }> {
  if (isTypeScript(path)) return jiti.import(path);
  const text = readFileSync(path, 'utf8');
  if (!firstTexts.has(path)) firstTexts.set(path, text);
  if (firstTexts.get(path) === text) return jiti.import(path);
  return jiti.evalModule(text, { filename: path, async: true, forceTranspile: true }) as object;
}

/** Modules are cached for the whole process. Those of other runs are forgotten first: their files may have changed. */
async function afresh<T>(
  cache: Record<string, unknown>,
  files: Set<string>,
  load: () => Promise<T>,
): Promise<T> {
  if (cached !== files) for (const file of cached) delete cache[file];
  cached = files;
  const before = new Set(Object.keys(cache));
  try {
    return await load();
  } finally {
    for (const file of Object.keys(cache))
      if (!before.has(file) && !isOfPackage(file) && existsSync(file)) cached.add(file);
  }
}

/** In a clone, the files that ts-play loads on demand are not in node_modules. */
function isOfPackage(file: string): boolean {
  return file.includes('/node_modules/') || file.startsWith(join(packageRoot, 'dist/bundle/'));
}

/** Loads modules for a file of the user. */
export function loaderFor(path: string, cacheDir: string, modules: readonly Modules[]) {
  // The code must use this copy of the library, wherever it is: its tasks are instances of our classes.
  const virtualModules = { 'ts-play': library };
  for (const each of modules) Object.defineProperties(virtualModules, Object.getOwnPropertyDescriptors(each));
  return createJiti(pathToFileURL(path).href, {
    fsCache: codeCache(cacheDir),
    interopDefault: false,
    virtualModules,
    // From their sources, so that they use this copy too.
    alias: { 'ts-play/playbooks': join(packageRoot, 'playbooks') },
  });
}

function thrownBy(thrown: unknown, path: string, what: string, known: readonly string[]): PlayError {
  if (thrown instanceof PlayError) {
    const where = thrown.where.file === undefined ? (ownPlace(thrown) ?? { file: path }) : {};
    return new PlayError({ ...thrown.at(where).toTrouble(), kind: 'input' });
  }
  const syntax = isSyntaxError(thrown);
  // The parser repeats the place after the reason. Node.js lists the loader's own files when a module is missing.
  const [why = ''] = reasonOf(thrown)
    .replace(/^ParseError:\s*/, '')
    .split(syntax ? '\n' : '\nRequire stack:');
  const where = (thrown instanceof Error && placeIn(thrown)) || { file: path };
  const missing = missingModule(thrown, where.file ?? path, known);
  if (missing !== undefined)
    return inputError(`the ${what} imports a module that does not exist`, { why, ...missing, cause: thrown });
  const name = /_tsPlay\.(\w+)\) is not a function|'ts-play' does not provide an export named '(\w+)'/
    .exec(why)
    ?.slice(1)
    .join('');
  if (name !== undefined && !Object.hasOwn(library, name))
    return inputError(`ts-play has no "${name}"`, {
      where,
      next: forModule(name) ?? didYouMean(name, Object.keys(library)) ?? 'see docs/api.md for its exports',
      cause: thrown,
    });
  return inputError(
    syntax ? `the ${what} is not valid TypeScript` : `the ${what} could not be loaded: it threw an error`,
    {
      where,
      why,
      ...(thrown instanceof Error ? {} : { next: "throw an Error instead: throw new Error('the reason')" }),
      cause: thrown,
    },
  );
}

/** Whether code could not be parsed. */
export function isSyntaxError(error: unknown): boolean {
  return error instanceof Error && (error.name === 'SyntaxError' || isParseError(error));
}

function isParseError(error: Error): boolean {
  return error.message.startsWith('ParseError:');
}

function placeIn(error: Error): Place | undefined {
  // The parser gives the place in the source, with columns from 0; a thrown error has the place of the compiled code.
  const parsed = isParseError(error) ? /^\s*(?:file:\/\/)?(\/.+):(\d+):(\d+)$/m.exec(error.message) : null;
  if (parsed?.[1] === undefined) return ownPlace(error);
  return { file: parsed[1], line: Number(parsed[2]), column: Number(parsed[3]) + 1 };
}

/** Whether the types of a file can be checked. */
export function isTypeScript(path: string): boolean {
  return ['.ts', '.mts', '.cts'].includes(extname(path));
}
