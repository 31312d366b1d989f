// @ts-check
// Checks the files of the current Git working tree that Biome and the compiler do not cover: Python, shell scripts and workflows.
// It also requires `@ts-check` in JavaScript source, which the type check would otherwise skip.
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const EXEMPTIONS = 'spec/checks/exempt.txt';
const PACKAGES = ['ruff=0.16', 'mypy=2', 'shellcheck=0.11', 'actionlint=1'];
const here = fileURLToPath(new URL('.', import.meta.url));
const prefix = join(
  here,
  '../../node_modules/.cache/ts-play-linters',
  PACKAGES.join('-').replaceAll('=', ''),
);

const all = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
  encoding: 'utf8',
})
  .split('\0')
  .filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile());
const exempt = read(EXEMPTIONS)
  .split('\n')
  .filter((line) => /^[^#]/.test(line));
const files = all.filter((file) => !exempt.includes(file));
const python = files.filter((file) => file.endsWith('.py') || hasInterpreter(file, 'python3?'));
const shell = files.filter((file) => /\.(ba)?sh$/.test(file) || hasInterpreter(file, '(ba|da)?sh'));

for (const file of exempt.filter((each) => !all.includes(each)))
  fail(`${EXEMPTIONS}: ${file} does not exist: remove its line`);
for (const file of files.filter((each) => /\.[cm]?js$/.test(each) && isSource(each)))
  if (!/^(#!.*\n)?\/\/ @ts-check\n/.test(read(file))) fail(`${file}:1: start the file with // @ts-check`);

installLinters();
run('ruff', ['check', '--quiet', '--no-cache', '--config', join(here, 'ruff.toml')], python);
// Ansible requires plugins in different directories to have the same file name, which one run of mypy rejects.
const typed = python.filter(isSource);
for (const directory of new Set(typed.map(dirname)))
  run(
    'mypy',
    ['--config-file', join(here, 'mypy.ini'), '--cache-dir', join(prefix, 'mypy-cache')],
    typed.filter((file) => dirname(file) === directory),
  );
run('shellcheck', ['--format=gcc'], shell);
run(
  'actionlint',
  ['-oneline'],
  files.filter((file) => file.startsWith('.github/workflows/')),
);

/** @param {string} file */
function read(file) {
  return readFileSync(file, 'utf8');
}

/** Tests are linted, but need no type annotations. @param {string} file */
function isSource(file) {
  return !file.startsWith('spec/');
}

/** Recognizes a script without a file extension. @type {(file: string, pattern: string) => boolean} */
function hasInterpreter(file, pattern) {
  return !/\.\w+$/.test(file) && new RegExp(`^#!.*\\b${pattern}\\b`).test(read(file));
}

/** @param {string} message */
function fail(message) {
  console.log(message);
  process.exitCode = 1;
}

/** @type {(program: string, options: readonly string[], paths: readonly string[]) => void} */
function run(program, options, paths) {
  if (paths.length === 0) return;
  const env = { ...process.env, PATH: `${join(prefix, 'bin')}:${process.env['PATH']}` };
  const { status, error } = spawnSync(program, [...options, ...paths], { env, stdio: 'inherit' });
  if (status !== 0) fail(`${program} failed: ${error?.message ?? `exit code ${status}`}`);
}

function installLinters() {
  if (PACKAGES.every((name) => existsSync(join(prefix, 'bin', name.replace(/=.*/, ''))))) return;
  console.log('ts-play: getting the linters from conda-forge …');
  const options = ['create', '--quiet', '--yes', '--channel', 'conda-forge', '--prefix', prefix];
  const { status, error } = spawnSync('micromamba', [...options, ...PACKAGES], { stdio: 'inherit' });
  if (status === 0) return;
  console.log(`cannot install ${PACKAGES.join(', ')}${error ? ': install micromamba first' : ''}`);
  process.exit(1);
}
