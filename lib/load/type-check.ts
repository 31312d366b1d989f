import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { TYPES_FILE } from '../features/types/types-file.ts';
import { MODULE_TYPES_FILE } from '../util/ansible-program.ts';
import { filePlace, PlayError } from '../util/errors.ts';
import { storeInCache } from '../util/files/cache-files.ts';
import { packageRoot, refuseBundled, version } from '../util/package.ts';
import { sha256Of } from '../util/sha256.ts';
import { packageFolders } from '../util/tsconfig/compiler.ts';
import type { Tsconfig } from '../util/tsconfig/read.ts';
import { defaultOptions, projectOptions, typeReferences } from './compiler/options.ts';
import { type Compiled, compile, runTsc } from './compiler/run.ts';
import { warnOnce } from './loader.ts';
import type { MisspeltVar } from './misspelt-vars.ts';
import { explained, typeErrors } from './type-errors.ts';

/** The version of {@link Passed}. It is part of the cache key. */
const FORMAT = 2;

const NO_PACKAGES = `types are not checked, because the compiler can't read the packages of Yarn's Plug'n'Play; to check them, set "nodeLinker: node-modules" in .yarnrc.yml`;

/** A successful check in the cache. */
interface Passed {
  /** By file, also for files that are imported only for their types. */
  readonly digests: Readonly<Record<string, string>>;
  readonly warning?: string | undefined;
}

/**
 * Checks the types of a playbook and of the user's files that it imports. A successful check is cached by the content
 * of the files and the settings, so an unchanged playbook costs nothing. Errors are not cached. JavaScript files are not checked.
 * @throws PlayError `input` with the place and the reason of each error
 */
export async function typeCheck(
  files: readonly string[],
  cacheDir: string,
  misspelt: readonly MisspeltVar[] = [],
  tsconfig?: Tsconfig,
): Promise<void> {
  if (files.length === 0) return;
  refuseBundled();
  if (process.versions['pnp']) return warnOnce(NO_PACKAGES);
  const folder = join(cacheDir, 'types');
  const entry = join(folder, `${keyOf(files, tsconfig)}.ok`);
  const cached = readPassed(entry);
  if (cached) return warnOnce(cached.warning);
  const { errors, files: read, warning } = await check(files, folder, tsconfig);
  warnOnce(warning);
  if (errors === '') {
    const digests = Object.fromEntries(read.map((file) => [file, sha256Of(readFileSync(file))]));
    storeInCache(entry, JSON.stringify({ digests, warning } satisfies Passed));
    return;
  }
  const list = join(folder, 'errors.txt');
  const error = typeErrors(errors, storeInCache(list, `${errors}\n`) ? list : undefined, misspelt);
  if (tsconfig === undefined || error.next !== undefined) throw error;
  const settings = warning ?? `the type check used ${tsconfig.path}`;
  throw new PlayError({
    ...error.toTrouble(),
    next: `correct the code, or run with --no-type-check; ${settings}`,
  });
}

/** A syntax error in a JSON file. get-tsconfig skips what it can't parse. */
const JSON_ERROR = /^(.+\.json)\((\d+),(\d+)\): error TS1\d{3}: (.*)$/m;
/** An error in the settings: it has no place, or one in the temporary files. */
const OPTION_ERROR = /^(?:.+\/tsconfig\.(?:json|types\.ts)\(\d+,\d+\): )?error TS\d+: (.*)$/m;

/**
 * Checks files with the settings and the ambient types of a project.
 * @returns the output of the compiler, or a sentence that says why the settings are unusable
 */
async function compileInProject(
  files: readonly string[],
  tsconfig: Tsconfig,
  folder: string,
): Promise<Compiled | string> {
  const unusable = `${tsconfig.path} is not used for the type check`;
  // Other errors don't matter here: they are about options that TypeScript 7 has removed, or about unrelated files.
  const included = await runTsc(['-p', tsconfig.path, '--listFilesOnly', '--noResolve', '--noLib']);
  const [, file, line, column, syntax] = JSON_ERROR.exec(included.errors) ?? [];
  if (file !== undefined && !included.files.includes(`/${file}`))
    return `${unusable}: /${file}:${line}:${column}: ${syntax}`;
  const compiled = await compile(
    {
      compilerOptions: projectOptions(tsconfig),
      files: [...new Set([...files, ...included.files.filter(isAmbient)])],
    },
    folder,
    packageFolders(dirname(tsconfig.path)),
    typeReferences(tsconfig),
  );
  const [, option] = OPTION_ERROR.exec(compiled.errors) ?? [];
  return option === undefined ? compiled : `${unusable}: ${option}`;
}

/** Whether a file can declare types that other files use without an import. */
function isAmbient(file: string): boolean {
  // The check gets the current version of these files.
  if ([TYPES_FILE, MODULE_TYPES_FILE].includes(basename(file)) || !/\.[cm]?tsx?$/.test(file)) return false;
  if (/\.d\.[cm]?ts$/.test(file)) return true;
  const text = readFileSync(file, 'utf8');
  const isModule = /^(?:import|export)\b/m.test(text);
  return (isModule ? /^\s*declare (?:global|module)\b/m : /^(?:declare|interface|namespace|type) /m).test(
    text,
  );
}

/** A tsconfig.json never stops code that passes with the default options: its errors are then a warning. */
async function check(
  files: readonly string[],
  folder: string,
  tsconfig: Tsconfig | undefined,
): Promise<Compiled & { readonly warning?: string }> {
  const withDefaults = (): Promise<Compiled> => compile({ compilerOptions: defaultOptions(), files }, folder);
  if (tsconfig === undefined) return withDefaults();
  const inProject = await compileInProject(files, tsconfig, folder);
  if (typeof inProject === 'string') return { ...(await withDefaults()), warning: inProject };
  if (inProject.errors === '') return inProject;
  const fallback = await withDefaults();
  const [first, ...others] = explained(inProject.errors);
  if (fallback.errors !== '' || first === undefined) return inProject;
  const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
  return {
    errors: '',
    files: [...inProject.files, ...fallback.files],
    warning: `type error with the settings of ${tsconfig.path}: ${filePlace(first.where)}: ${first.text}${more}`,
  };
}

function keyOf(files: readonly string[], tsconfig: Tsconfig | undefined): string {
  const hash = createHash('sha256').update(JSON.stringify([FORMAT, version(), tsconfig]));
  for (const file of [...files].sort()) hash.update(`\0${file}\0`).update(readFileSync(file));
  const packages = tsconfig === undefined ? [] : packageFolders(dirname(tsconfig.path));
  const ours = ['dist/lib/index.d.ts', 'dist/.built'].map((types) => join(packageRoot, types));
  // The installed types are part of the settings.
  for (const path of [...ours, ...packages, ...packages.map((folder) => join(folder, '@types'))])
    if (existsSync(path)) hash.update(String(statSync(path).mtimeMs));
  return hash.digest('hex');
}

function readPassed(entry: string): Passed | undefined {
  try {
    const passed = JSON.parse(readFileSync(entry, 'utf8')) as Passed;
    return Object.entries(passed.digests).every(([file, digest]) => sha256Of(readFileSync(file)) === digest)
      ? passed
      : undefined;
  } catch {
    // Not checked yet, or a file was removed.
    return undefined;
  }
}
