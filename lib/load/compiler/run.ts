// Runs the compiler for a type check.

import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { inputError } from '../../util/errors.ts';
import { scratchFolder } from '../../util/files/cache-files.ts';
import { endingWithRun } from '../../util/interrupt.ts';
import { packageRoot } from '../../util/package.ts';
import { packageFolders, tscScript } from '../../util/tsconfig/compiler.ts';

const TYPES = 'tsconfig.types.ts';

/** The compiler's output: its errors, and the user's files that it read. */
export interface Compiled {
  readonly errors: string;
  readonly files: readonly string[];
}

/**
 * Runs the compiler with a temporary tsconfig.json below `parent`.
 * @param packages the project's `node_modules` folders, nearest first. They are linked above that file, where `types` are searched
 * @param references directives for a temporary file beside it
 */
export async function compile(
  config: { readonly compilerOptions: object; readonly files: readonly string[] },
  parent: string,
  packages: readonly string[] = [],
  references: string = '',
): Promise<Compiled> {
  const nested = packages.map(() => 'project');
  const root = realpathSync(
    scratchFolder(parent, (root) => {
      const folder = join(realpathSync(root), ...nested);
      mkdirSync(folder, { recursive: true });
      for (const [depth, each] of packages.toReversed().entries())
        symlinkSync(each, join(root, ...nested.slice(0, depth), 'node_modules'));
      const files = [...config.files, join(folder, TYPES)];
      writeFileSync(join(folder, TYPES), references);
      writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ ...config, files }));
    }),
  );
  const folder = join(root, ...nested);
  try {
    const { errors, files } = await runTsc(['-p', folder, '--listFiles']);
    return { errors, files: files.filter((file) => file !== join(folder, TYPES)) };
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

/** @param args must make the compiler list its files */
export function runTsc(args: readonly string[]): Promise<Compiled> {
  return new Promise((resolve, reject) => {
    const child = execFile(
      process.execPath,
      [tscScript(), ...args, '--pretty', 'false'],
      { maxBuffer: 1 << 26, cwd: '/' },
      (error, stdout, stderr) => {
        const compiled = partsOf(stdout);
        if (error && compiled.errors === '')
          reject(missingCompiler() ?? new Error(`the type check could not run: ${stderr || error.message}`));
        else resolve(error ? compiled : { ...compiled, errors: '' });
      },
    );
    endingWithRun(child);
  });
}

/** TypeScript's executable is in an optional dependency. */
function missingCompiler(): Error | undefined {
  const name = `@typescript/typescript-${process.platform}-${process.arch}`;
  if (packageFolders(dirname(tscScript())).some((each) => existsSync(join(each, name)))) return undefined;
  return inputError(`the type check needs the package ${name}, which is not installed`, {
    why: 'it is an optional dependency of TypeScript, so --omit=optional skips it',
    next: 'npm install --include=optional, or run with --no-type-check',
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
