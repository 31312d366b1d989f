import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { privateFolder, writePrivate } from '../util/files/private-file.ts';
import { endingWithRun } from '../util/interrupt.ts';
import { exportedTypes, packageRoot, refuseBundled, version } from '../util/package.ts';
import type { MisspeltVar } from './misspelt-vars.ts';
import { typeErrors } from './type-errors.ts';

/** The compiler's output: its errors, and the user's files that it read. */
interface Compiled {
  readonly errors: string;
  readonly files: readonly string[];
}

let checks = 0;

/**
 * Checks the types of a playbook and of the user's files that it imports. A successful check is cached by the content
 * of the files, so an unchanged playbook costs nothing. Errors are not cached. JavaScript files are not checked.
 * @throws PlayError `input` with the place and the reason of each error
 */
export async function typeCheck(
  files: readonly string[],
  cacheDir: string,
  misspelt: readonly MisspeltVar[] = [],
): Promise<void> {
  if (files.length === 0) return;
  refuseBundled();
  const folder = join(cacheDir, 'types');
  const good = join(folder, `${await digestOf(files)}.ok`);
  if (await isGood(good)) return;
  privateFolder(folder);
  // Several checks can run at the same time.
  checks += 1;
  const config = join(folder, `tsconfig-${process.pid}-${checks}.json`);
  writePrivate(config, JSON.stringify(tsconfig(files)));
  const { errors, files: read } = await compile(config).finally(() => rm(config, { force: true }));
  if (errors === '') return writePrivate(good, JSON.stringify(await digestsOf(read)));
  const list = join(folder, 'errors.txt');
  writePrivate(list, `${errors}\n`);
  throw typeErrors(errors, list, misspelt);
}

async function digestOf(files: readonly string[]): Promise<string> {
  const hash = createHash('sha256').update(version());
  for (const file of [...files].sort()) hash.update(`\0${file}\0`).update(await readFile(file));
  for (const types of ['dist/lib/index.d.ts', 'dist/.built']) {
    const path = join(packageRoot, types);
    if (existsSync(path)) hash.update(String(statSync(path).mtimeMs));
  }
  return hash.digest('hex');
}

/** Files that are imported only for their types are not loaded, but they can cause errors: check their content, too. */
async function isGood(good: string): Promise<boolean> {
  try {
    const seen = JSON.parse(await readFile(good, 'utf8')) as Readonly<Record<string, string>>;
    const now = await digestsOf(Object.keys(seen));
    return Object.entries(seen).every(([file, digest]) => now[file] === digest);
  } catch {
    // Not checked yet, or a file was removed.
    return false;
  }
}

async function digestsOf(files: readonly string[]): Promise<Record<string, string>> {
  const digests = files.map(async (file) => {
    const content = await readFile(file);
    return [file, createHash('sha256').update(content).digest('hex')] as const;
  });
  return Object.fromEntries(await Promise.all(digests));
}

/** The compiler's settings are ours, not the user's: the meaning of a playbook must not depend on its folder. */
function tsconfig(files: readonly string[]): object {
  const require = createRequire(import.meta.url);
  const types = dirname(dirname(require.resolve('@types/node/package.json')));
  return {
    compilerOptions: {
      target: 'es2023',
      lib: ['es2023'],
      module: 'esnext',
      moduleResolution: 'bundler',
      allowImportingTsExtensions: true,
      noEmit: true,
      strict: true,
      skipLibCheck: true,
      resolveJsonModule: true,
      // For the types of helpers in JavaScript; their code is not checked.
      allowJs: true,
      checkJs: false,
      types: ['node'],
      typeRoots: [types],
      paths: {
        ...Object.fromEntries([...exportedTypes()].map(([name, file]) => [name, [file]])),
        // The loader reads their sources, and a clone may not have compiled them.
        'ts-play/playbooks/*': [join(packageRoot, 'playbooks', '*')],
      },
    },
    files,
  };
}

function compile(config: string): Promise<Compiled> {
  const require = createRequire(import.meta.url);
  const tsc = join(dirname(require.resolve('typescript/package.json')), 'bin', 'tsc');
  return new Promise((resolve, reject) => {
    const child = execFile(
      process.execPath,
      [tsc, '-p', config, '--pretty', 'false', '--listFiles'],
      { maxBuffer: 1 << 26, cwd: '/' },
      (error, stdout, stderr) => {
        const compiled = partsOf(stdout);
        if (error && compiled.errors === '')
          reject(new Error(`the type check could not run: ${stderr || error.message}`));
        else resolve(error ? compiled : { ...compiled, errors: '' });
      },
    );
    endingWithRun(child);
  });
}

/** The list of files consists of paths, one a line. An error begins with a path, too, but its place follows. */
function partsOf(stdout: string): Compiled {
  const lines = stdout.split('\n');
  const isFile = (line: string) => line.startsWith('/') && !line.includes('): error TS');
  const ours = [join(packageRoot, 'dist', '/'), '/node_modules/'];
  return {
    errors: lines
      .filter((line) => !isFile(line))
      .join('\n')
      .trimEnd(),
    files: lines.filter((line) => isFile(line) && !ours.some((folder) => line.includes(folder))),
  };
}
