import { extname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { createJiti, type Jiti } from 'jiti';
import * as library from '../index.ts';
import { inputError, isError, type Place, PlayError, reasonOf } from '../util/errors.ts';
import { findPlace } from '../util/files/source-places.ts';
import { packageRoot } from '../util/package.ts';
import { isInRun, perRun } from '../util/run-scope.ts';
import { ownPlace } from '../util/stack.ts';
import { didYouMean } from '../util/text/nearest.ts';
import { loaderOptions } from '../util/tsconfig/loader-options.ts';
import { type Tsconfig, type TsconfigLookup, tsconfigFor } from '../util/tsconfig/read.ts';
import { forModule } from '../validation/mistakes/ansible-names.ts';
import { codeCache } from './code-cache.ts';
import { loader, warnOnce } from './loader.ts';
import { offerToNode } from './native-library.ts';
import { importInRun, type RunModules } from './run-modules.ts';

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
const noModules = (): RunModules => ({ cache: {}, files: new Set() });
const modulesOfRun = perRun(noModules);

/** The user's files that the current run has loaded. */
export function filesOfRun(): Set<string> {
  return modulesOfRun().files;
}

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
  // Outside of a run, a file has nothing to do with those that were loaded before.
  const run = isInRun() ? modulesOfRun() : noModules();
  const load = last.then(async () => {
    const lookup = await tsconfigFor(path);
    warnOnce(lookup.problem);
    const jiti = loaderFor(path, lookup.tsconfig, cacheDir, modules);
    try {
      const loaded = await loader().whileLoading(path, () => importInRun(jiti, path, run));
      const files = [...new Set([path, ...run.files])];
      if (lookup.tsconfig?.options.paths) {
        const { shadowedPackages } = await import('./shadowed-packages.ts');
        for (const warning of shadowedPackages(lookup.tsconfig, files)) warnOnce(warning);
      }
      return { exported: loaded.default, files };
    } catch (thrown) {
      throw thrownBy(thrown, path, what, ['ts-play', ...modules.flatMap(Object.keys)], lookup);
    }
  });
  last = load.catch(() => {});
  return load;
}

/** Returns a function that imports a module as the file at `path` would. A module that the run has loaded does not run again. */
export async function importerFor(
  path: string,
  cacheDir: string,
  modules: readonly Modules[],
): Promise<(name: string) => Promise<object>> {
  const { tsconfig } = await tsconfigFor(path);
  const jiti = loaderFor(path, tsconfig, cacheDir, modules);
  return async (name) =>
    modulesOfRun().cache[fileURLToPath(jiti.esmResolve(name))]?.exports ?? jiti.import(name);
}

function loaderFor(
  path: string,
  tsconfig: Tsconfig | undefined,
  cacheDir: string,
  modules: readonly Modules[],
): Jiti {
  // The code must use this copy of the library, wherever it is: its tasks are instances of our classes.
  const virtualModules = { 'ts-play': library };
  for (const each of modules) Object.defineProperties(virtualModules, Object.getOwnPropertyDescriptors(each));
  offerToNode(virtualModules);
  return createJiti(pathToFileURL(path).href, {
    ...loaderOptions(tsconfig, codeCache(cacheDir)),
    moduleCache: false,
    virtualModules,
    // From their sources, so that they use this copy too.
    alias: { 'ts-play/playbooks': join(packageRoot, 'playbooks') },
  });
}

function thrownBy(
  thrown: unknown,
  path: string,
  what: string,
  known: readonly string[],
  lookup: TsconfigLookup,
): PlayError {
  if (thrown instanceof PlayError) {
    const where = thrown.where.file === undefined ? (ownPlace(thrown) ?? { file: path }) : {};
    return new PlayError({ ...thrown.at(where).toTrouble(), kind: 'input' });
  }
  const syntax = isSyntaxError(thrown);
  // The parser repeats the place after the reason. Node.js lists the loader's own files when a module is missing.
  const [why = ''] = reasonOf(thrown)
    .replace(/^ParseError:\s*/, '')
    .split(syntax ? '\n' : '\nRequire stack:');
  const where = (isError(thrown) && placeIn(thrown)) || { file: path };
  const missing = missingModule(thrown, where.file ?? path, known, lookup);
  if (missing !== undefined)
    return inputError(`the ${what} imports a module that does not exist`, { why, ...missing, cause: thrown });
  const name = /_tsPlay\.(\w+)\) is not a function|'ts-play' does not provide an export named '(\w+)'/
    .exec(why)
    ?.slice(1)
    .join('');
  if (name !== undefined && !Object.hasOwn(library, name))
    return inputError(`ts-play has no "${name}"`, {
      where,
      next:
        forModule(name) ??
        didYouMean(name, Object.keys(library)) ??
        'see docs/reference/api.md for its exports',
      cause: thrown,
    });
  return inputError(
    syntax ? `the ${what} is not valid TypeScript` : `the ${what} could not be loaded: it threw an error`,
    {
      where,
      why,
      ...(isError(thrown) ? {} : { next: "throw an Error instead: throw new Error('the reason')" }),
      cause: thrown,
    },
  );
}

/** Whether code could not be parsed. */
export function isSyntaxError(error: unknown): boolean {
  return isError(error) && (error.name === 'SyntaxError' || isParseError(error));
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

/**
 * The place of an import whose module does not exist, and what to do about it; undefined for other errors.
 * @param file the file with the import
 * @param known modules that every playbook can import
 */
function missingModule(
  thrown: unknown,
  file: string,
  known: readonly string[],
  lookup: TsconfigLookup,
): { readonly where: Place; readonly next: string } | undefined {
  if (!isError(thrown)) return undefined;
  const [, name] = /^Cannot find (?:module|package) '([^']+)'/.exec(thrown.message) ?? [];
  if (name === undefined) return undefined;
  // The packages of npm have a name, or a scope and a name.
  const [, installed] = /^((?:@[\w.-]+\/)?[\w-][\w.-]*)(?:\/|$)/.exec(name) ?? [];
  const asOperation = name.replace('/roles/', '/operations/');
  const indexIn = (line: string) => Math.max(line.indexOf(`'${name}'`), line.indexOf(`"${name}"`));
  return {
    where: findPlace([file], indexIn) ?? { file },
    next:
      // The name of an operation is nearer to that of a role than to its own.
      didYouMean(known.includes(asOperation) ? asOperation : name, known) ??
      aliasAdvice(name, lookup) ??
      (installed === undefined
        ? 'correct the path'
        : `correct the name, or install it: npm install ${installed}`),
  };
}

function aliasAdvice(name: string, { tsconfig, problem }: TsconfigLookup): string | undefined {
  if (/^[./]/.test(name)) return undefined;
  if (problem !== undefined) return `install it, or correct tsconfig.json if it is an alias; ${problem}`;
  const pattern = Object.keys(tsconfig?.options.paths ?? {}).find(
    (each) => each === name || (each.indexOf('*') > 0 && name.startsWith(each.slice(0, each.indexOf('*')))),
  );
  if (pattern !== undefined) return `correct the path, or the alias "${pattern}" of ${tsconfig?.path}`;
  if (!/^[@~]\//.test(name)) return undefined;
  return `add the alias to "paths" in ${tsconfig?.path ?? 'a tsconfig.json beside or above this file'}`;
}
