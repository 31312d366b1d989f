// Tasks, templates and the playbook's own code all read through node:fs. The process belongs to one run, so that is where they get
// its version of the project. A copy of the project as the working directory would lose what the run writes there.
import childProcess, { ChildProcess } from 'node:child_process';
import fs from 'node:fs';
import module, { syncBuiltinESMExports } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ownPlace } from '../../../../util/stack.ts';
import type { KeptFiles } from './files.ts';
import type { Kept } from './snapshot.ts';

type Call = (...args: unknown[]) => unknown;

/** The functions that change a path, with the positions of such arguments. */
const WRITES = {
  writeFile: [0],
  appendFile: [0],
  rm: [0],
  unlink: [0],
  chmod: [0],
  rename: [0, 1],
  copyFile: [1],
  cp: [1],
  symlink: [1],
};

/** From now on, this process reads the project as it is kept. */
export function redirectReads(files: KeptFiles): void {
  const find = (given: unknown, isWhole?: boolean) => {
    const path = pathOf(given);
    return path === undefined ? undefined : files.find(path, isWhole);
  };
  /** The error for what is missing has the real path, if that is missing too. */
  const placeOf = (given: unknown, kept: Kept | undefined) =>
    kept && (kept.stats || existsSync(String(pathOf(given)))) ? kept.content : given;
  const { existsSync } = fs;
  const write = (given: unknown) => {
    const path = pathOf(given);
    if (path !== undefined) files.write(path);
  };
  /** Answers from what is kept, unless the options ask for more. */
  const answering = (name: string, answer: (kept: Kept, options: Record<string, unknown>) => unknown) => {
    const wrap = (real: Call, [path, options, ...rest]: unknown[]) => {
      const kept = find(path);
      const given: Record<string, unknown> = { ...Object(options) };
      const known = kept && !given['bigint'] && !given['recursive'] ? answer(kept, given) : undefined;
      return known ?? real(kept?.stats ? path : placeOf(path, kept), options, ...rest);
    };
    replace(fs, `${name}Sync`, wrap);
    replace(fs.promises, name, async (real, args) => wrap(real, args));
  };

  answering('stat', ({ stats }) => stats);
  answering('lstat', ({ stats, link }) => link?.stats ?? stats);
  answering('readlink', ({ link }) => link?.target);
  answering('readdir', ({ entries }, { withFileTypes }) =>
    entries?.map((entry) => (withFileTypes ? entry : entry.name)),
  );
  replace(fs, 'existsSync', (real, [path]) => {
    const kept = find(path);
    return kept ? kept.stats !== undefined : real(path);
  });
  inAllForms('readFile', (real, [path, ...rest], isSync) => real(placeOf(path, find(path, isSync)), ...rest));
  inAllForms('open', (real, [path, flags, ...rest]) => {
    const isRead = typeof flags === 'number' ? (flags & 3) === 0 : typeof flags !== 'string' || flags === 'r';
    if (!isRead) write(path);
    return real(isRead ? placeOf(path, find(path)) : path, flags, ...rest);
  });
  for (const [name, positions] of Object.entries(WRITES))
    inAllForms(name, (real, args) => {
      for (const at of positions) write(args[at]);
      return real(...args);
    });
  watchPrograms(files);
  syncBuiltinESMExports();
}

/** Lets modules be loaded that an update has changed or removed. */
export function redirectImports(files: KeptFiles): void {
  const isKept = (path: string | undefined) => path !== undefined && files.find(path)?.stats !== undefined;
  const { native } = fs.realpathSync;
  replace(fs, 'realpathSync', (real, [path, ...rest]) =>
    isKept(pathOf(path)) && !fs.existsSync(Buffer.from(String(pathOf(path))))
      ? resolve(String(pathOf(path)))
      : real(path, ...rest),
  );
  Object.assign(fs.realpathSync, { native });
  syncBuiltinESMExports();
  // Node.js reads a CommonJS file that an ES module imports with its original functions.
  replace(module.prototype, '_compile', (real, [source, path, ...rest]) => {
    const isOld = typeof path === 'string' && /\.c?js$/.test(path) && isKept(path);
    return real(isOld ? fs.readFileSync(path, 'utf8') : source, path, ...rest);
  });
  // Node.js does not read ES modules through the functions that are redirected.
  module.registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      const path = pathOf(new URL(url));
      return isKept(path) ? { ...loaded, source: fs.readFileSync(String(path), 'utf8') } : loaded;
    },
  });
}

/** A program that the playbook's code starts may build a file that a later task sends. */
function watchPrograms(files: KeptFiles): void {
  const begin = (words: unknown) =>
    ownPlace(new Error()) ? files.writing(() => [words].flat(2).join(' '), process.cwd()) : () => {};
  for (const name of ['execSync', 'execFileSync', 'spawnSync'])
    replace(childProcess, name, (real, args) => {
      const end = begin(args.filter((each) => typeof each === 'string' || Array.isArray(each)));
      try {
        return real(...args);
      } finally {
        end();
      }
    });
  replace(ChildProcess.prototype, 'spawn', (real, args, child) => {
    if (child instanceof ChildProcess) child.once('close', begin(Object(args[0]).args));
    return real(...args);
  });
}

function inAllForms(name: string, wrap: (real: Call, args: unknown[], isSync: boolean) => unknown): void {
  replace(fs, `${name}Sync`, (real, args) => wrap(real, args, true));
  // With a callback, it may be in the place of an option.
  replace(fs, name, (real, args) => wrap((...given) => real(...given.slice(0, args.length)), args, false));
  replace(fs.promises, name, async (real, args) => wrap(real, args, false));
}

function replace(
  owner: object,
  name: string,
  wrap: (real: Call, args: unknown[], self: unknown) => unknown,
): void {
  const real: Call = Reflect.get(owner, name);
  Reflect.set(owner, name, function (this: unknown, ...args: unknown[]) {
    return wrap(real.bind(this), args, this);
  });
}

/** A path in bytes is read as it is: so are vault passwords and secrets, whose hashes must not be in a fingerprint. */
function pathOf(given: unknown): string | undefined {
  if (given instanceof URL) return given.protocol === 'file:' ? fileURLToPath(given) : undefined;
  return typeof given === 'string' ? given : undefined;
}
