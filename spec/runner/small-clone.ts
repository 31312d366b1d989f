import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';

const NO_CHECKS = `import { makeResult } from './results.mjs';
export const checksOf = () => [], runChecks = () => {};
export const COVERAGE = { name: 'coverage', run: () => makeResult('coverage', { passed: 1 }) };`;

/** A copy of the runner in a private directory. It has no checks, installs nothing and boots no lab. */
export class SmallClone {
  readonly #root = mkdtempSync(join(tmpdir(), 'ts-play-runner-'));

  constructor() {
    for (const path of ['package.json', 'lib/launch', 'spec/runner', 'spec/run.mjs'])
      cpSync(join(packageRoot, path), join(this.#root, path), {
        recursive: true,
        filter: (file) => !file.endsWith('.ts'),
      });
    symlinkSync(join(packageRoot, 'node_modules'), join(this.#root, 'node_modules'));
    this.write('spec/runner/checks.mjs', NO_CHECKS);
    this.write('spec/runner/programs.mjs', 'export const getPrograms = () => {};');
    this.write('lib/launch/lab-probe.mjs', 'export const whyNoLab = () => process.env.NO_LAB;');
    this.write('spec/support/setup-process.ts', '');
    this.write('spec/support/reset-process.ts', 'export const resetProcess = () => {};');
  }

  read(path: string): string {
    return readFileSync(join(this.#root, path), 'utf8');
  }

  list(directory: string): readonly string[] {
    return readdirSync(join(this.#root, directory));
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.#root, path)), { recursive: true });
    writeFileSync(join(this.#root, path), text);
  }

  writeTable(rows: Readonly<Record<string, object | undefined>>): void {
    this.write('spec/host-specs.mjs', `export const HOST_SPECS = ${JSON.stringify(rows)};`);
  }

  /** Commits any changes of the source, and returns the current commit. */
  commit(): string {
    this.write('.gitignore', '.ts-play\ncoverage\ndist\nnode_modules\n');
    const script = `git init -q; git add -A -- . ':!spec/last-runs.json' ':!spec/full-pass.ndjson'
git diff --cached --quiet || git -c user.name=x -c user.email=x@example.org commit -qm change
git rev-parse HEAD`;
    const env = { PATH: process.env['PATH'] };
    return execFileSync('sh', ['-ec', script], { cwd: this.#root, env, encoding: 'utf8' }).trim();
  }

  /** The committed spec gets only the tags, so it stays the same. The code can call `ran(word)`. */
  writeSpec(name: string, code: string): void {
    const file = `dist/${name}.js`;
    const spec = `spec/${name}.spec.ts`;
    this.write(spec, `import '${relative(dirname(spec), file)}'; //${code.match(/ @\w+/g)?.join('') ?? ''}`);
    this.write(file, `const ran = (word) => console.log('RAN', word);\n${code}`);
  }

  run(words: readonly string[], variables: Readonly<Record<string, string>> = {}) {
    const env = { PATH: process.env['PATH'], ...variables };
    const options = { cwd: this.#root, encoding: 'utf8', env } as const;
    const { status, stdout, stderr } = spawnSync(process.execPath, ['spec/run.mjs', ...words], options);
    const ran = [...stdout.matchAll(/^RAN (.*)/gm)].map(([, word]) => word);
    return { status, stdout, stderr, ran, totals: stdout.trimEnd().split('\n').at(-1) };
  }

  dispose(): void {
    rmSync(this.#root, { recursive: true });
  }
}
