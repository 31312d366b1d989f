// @ts-check
// The checks that are single commands: each one passes or fails as a whole.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeResult } from './results.mjs';

/** @import { Result } from './results.mjs' */

/**
 * @param {string} name
 * @param {string} command
 * @param {string[]} args
 * @returns {Result}
 */
export function check(name, command, ...args) {
  console.log(`\n== ${name}`);
  const started = performance.now();
  const { status, signal, error } = spawnSync(command, args, { stdio: 'inherit' });
  const outcome =
    status === 0 ? { passed: 1 } : { failures: [error?.message ?? signal ?? `exit code ${status}`] };
  return makeResult(name, { ...outcome, seconds: (performance.now() - started) / 1000 });
}

/**
 * A check with a program of an installed package.
 * @type {(name: string, path: string, ...args: string[]) => Result}
 */
export const tool = (name, path, ...args) =>
  check(name, process.execPath, join('node_modules', path), ...args);

const TSC = 'typescript/bin/tsc';

/** The checks of each part, in the order in which they run. @type {Readonly<Record<string, () => Result[]>>} */
export const CHECKS = {
  lint: () => [
    tool('lint, format, floating promises', '@biomejs/biome/bin/biome', 'check', '--error-on-warnings', '.'),
    check('layers and cycles', process.execPath, 'lib/dev/layers.mjs'),
    tool('unused files, exports and packages', 'knip/bin/knip.js', '--no-progress', '--no-config-hints'),
    check('generated files', process.execPath, 'lib/dev/generate.mjs', '--check'),
  ],
  types: () => [
    tool('types', TSC, '-p', '.', '--noEmit'),
    tool('types of scripts with @ts-check', TSC, '-p', 'spec/tsconfig.scripts.json'),
    tool('types of code for browsers', TSC, '-p', 'lib/extras/html-report/client'),
  ],
  scripts: () => [check('Python, shell scripts and workflows', process.execPath, 'spec/checks/scripts.mjs')],
  'newest-ansible': () => [check('the newest Ansible', process.execPath, 'spec/checks/newest-ansible.mjs')],
  package: checkPackage,
  api: () => [check('API reference', 'npm', 'run', '--silent', 'api')],
};

/** Checks the tarball that would be published: its files, and its types for ESM, CommonJS and bundlers. */
function checkPackage() {
  const directory = mkdtempSync(join(tmpdir(), 'ts-play-pack-'));
  const packed = check(
    'npm pack',
    'npm',
    'pack',
    '--silent',
    '--ignore-scripts',
    '--pack-destination',
    directory,
  );
  const tarball = join(directory, readdirSync(directory)[0] ?? 'none.tgz');
  const results = [
    packed,
    tool('content of the package', 'publint/src/cli.js', tarball, '--strict'),
    tool('types resolve', '@arethetypeswrong/cli/dist/index.js', tarball, '--config-path', '.attw.json'),
  ];
  rmSync(directory, { recursive: true, force: true });
  return results;
}
