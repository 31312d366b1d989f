// Each run compiles the user's files into a module cache of its own. It shares a TypeScript module only with the program that has
// started it, and only while the file is unchanged, so it sees the files as they are now.
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { extname, join } from 'node:path';
import type { Jiti, ModuleCache } from 'jiti';
import { packageRoot } from '../util/package.ts';
import { beforeImport } from './native-library.ts';
import { isEdited, rejectOutdated } from './native-modules.ts';

/** What a run has loaded. */
export interface RunModules {
  readonly cache: ModuleCache;
  /** The user's files, including JSON and CommonJS, which Node.js loads. */
  readonly files: Set<string>;
}

/** The compiled modules of packages stay until the process ends. */
const packages: ModuleCache = {};
/** The run that loaded last, and the user's files that it added to the cache of Node.js. */
let previous: { readonly run?: RunModules; readonly native: string[] } = { native: [] };

/** Imports a file once in a run. Calls must not overlap. */
export async function importInRun(
  jiti: Jiti,
  path: string,
  run: RunModules,
): Promise<{ readonly default?: unknown }> {
  const native = createRequire(import.meta.url).cache;
  if (previous.run !== run) {
    for (const file of previous.native) delete native[file];
    previous = { run, native: [] };
  }
  const ofProgram = Object.entries(native).filter(
    ([file]) => !previous.native.includes(file) && isOfUser(file),
  );
  for (const [file, module] of ofProgram) {
    const reuse = () => {
      const files = module && unchangedFiles(module);
      for (const each of files ?? []) run.files.add(each);
      return files && module;
    };
    if (file.endsWith('.json')) offerModule(native, file, reuse);
    else if (!Object.hasOwn(run.cache, file)) offerModule(run.cache, file, reuse);
  }
  const before = new Set(Object.keys(native));
  const compiledBefore = new Set(Object.keys(Object.assign(run.cache, packages)));
  // jiti looks up each file here before it compiles the file or leaves it to Node.js.
  const requested = new Set<string>();
  const cache = new Proxy(run.cache, {
    get(target, file: string) {
      const module = target[file];
      if (!module) requested.add(file);
      beforeImport(file);
      return module;
    },
  });
  try {
    return await evaluate(jiti, realpathSync(path), cache);
  } finally {
    const added = Object.keys(native).filter((file) => !before.has(file) && isOfUser(file));
    for (const [file, module] of Object.entries(run.cache)) {
      if (compiledBefore.has(file)) continue;
      if (isOfUser(file)) run.files.add(file);
      else if (module.loaded) packages[file] = module;
      if (!module.loaded) delete run.cache[file];
    }
    for (const file of added) run.files.add(file);
    previous.native.push(...added.filter((file) => !ofProgram.some(([own]) => own === file)));
    Object.assign(native, Object.fromEntries(ofProgram));
    // This error replaces an error of the import, which the old code may have caused.
    const uncompiled = [...requested].filter((file) => /\.[cm]?js$/.test(file) && !run.cache[file]);
    rejectOutdated(jiti, uncompiled, run.files, isOfUser);
  }
}

/** Node.js never forgets an ES module that it has loaded itself, so an edited one is compiled like TypeScript. */
async function evaluate(jiti: Jiti, filename: string, cache: ModuleCache): Promise<object> {
  const known = cache[filename];
  if (known) return known.exports;
  if (!/^(?:\.[cm]?[jt]sx?)?$/.test(extname(filename))) return jiti.import<object>(filename);
  const text = readFileSync(filename, 'utf8');
  return jiti.evalModule(text, {
    filename,
    cache,
    async: true,
    ...(/\.[cm]?js$/.test(filename) && isEdited(filename) && { forceTranspile: true }),
  }) as object;
}

/** In a clone, the files that ts-play loads on demand are not in node_modules. */
function isOfUser(file: string): boolean {
  return (
    !file.includes('/node_modules/') &&
    !file.startsWith(join(packageRoot, 'dist/bundle/')) &&
    existsSync(file)
  );
}

/**
 * The files of a module and of everything that it imports, if none of them has changed since the process started.
 * The files of packages are not followed. A CommonJS program that starts a request may have imported files of the playbook, and set
 * values in them.
 */
function unchangedFiles(module: NodeJS.Module): readonly string[] | undefined {
  // The set grows in the loop, and ends it for circular imports.
  const modules = new Set([module]);
  for (const { filename, loaded, children } of modules) {
    const stats = loaded && filename && statSync(filename, { throwIfNoEntry: false });
    if (!stats || stats.ctimeMs > performance.timeOrigin) return undefined;
    for (const child of children) if (isOfUser(child.filename ?? '')) modules.add(child);
  }
  return [...modules].map(({ filename }) => filename);
}

/** Makes a cache return the result of `find` for a file, until a module is stored for it. `Object.keys` does not list the entry. */
function offerModule(cache: object, file: string, find: () => NodeJS.Module | undefined): void {
  Object.defineProperty(cache, file, {
    configurable: true,
    enumerable: false,
    get: find,
    set(value: unknown) {
      Object.defineProperty(cache, file, { value, enumerable: true, writable: true });
    },
  });
}
