import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { filePlace, PlayError } from '../util/errors.ts';
import { storeInCache } from '../util/files/cache-files.ts';
import { packageRoot, refuseBundled, version } from '../util/package.ts';
import { sha256Of } from '../util/sha256.ts';
import { packageFolders } from '../util/tsconfig/compiler.ts';
import type { Tsconfig } from '../util/tsconfig/read.ts';
import { defaultOptions } from './compiler/options.ts';
import { compileInProject } from './compiler/project.ts';
import { type Compiled, compile } from './compiler/run.ts';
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
