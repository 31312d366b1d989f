// jiti leaves JavaScript files to Node.js, which would load a second copy of the library beside the command line's.
import { type ModuleHooks, registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { orUndefined } from '../util/or-undefined.ts';
import { packageRoot } from '../util/package.ts';
import { loader } from './loader.ts';

const SCHEME = 'ts-play:';
const KEY = 'ts-play.modules';
const offered: Record<string, object> = {};
let hooks: ModuleHooks | undefined;

/** Adds modules, by specifier, that JavaScript files get from this copy. A getter stays uncalled until its import. */
export function offerToNode(modules: object): void {
  Object.defineProperties(offered, Object.getOwnPropertyDescriptors(modules));
}

/** Call it before a file is imported. A program that uses the library has only one copy, and keeps its own resolution. */
export function beforeImport(file: string): void {
  if (hooks || !loader().isOneShot || !/\.[cm]?js$/.test(file)) return;
  Reflect.set(process, Symbol.for(KEY), offered);
  hooks = registerHooks({
    resolve(name, context, next) {
      if (!Object.hasOwn(offered, name)) return next(name, context);
      // A package may depend on another version.
      const own = context.parentURL?.includes('/node_modules/')
        ? orUndefined(() => next(name, context))
        : undefined;
      return own && !own.url.startsWith(pathToFileURL(`${packageRoot}/`).href)
        ? own
        : { url: SCHEME + name, shortCircuit: true };
    },
    load: (url, context, next) =>
      url.startsWith(SCHEME)
        ? { format: 'module', source: sourceOf(url.slice(SCHEME.length)), shortCircuit: true }
        : next(url, context),
  });
}

function sourceOf(specifier: string): string {
  const module = `process[Symbol.for('${KEY}')][${JSON.stringify(specifier)}]`;
  const names = Object.keys(offered[specifier] ?? {});
  return `const { ${names.map((name) => `${name}: $${name}`)} } = ${module}; export { ${names.map((name) => `$${name} as ${name}`)} };`;
}
