// @ts-check
// `npm run mutate -- [GROUP | FILE]…`: StrykerJS puts small bugs into the code of groups.mjs, and counts those that the specs catch.
// It uses the results of the last run where neither the code nor the names of the tests have changed; `--all` does not.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { unpack } from '../runner/unpack.mjs';
import { MESSAGE } from './messages.mjs';
import { fileOf, rangesOf, select } from './select.mjs';

/** The last Stryker for Node.js 20, with the last mocha that it supports. */
const PACKAGES = ['@stryker-mutator/core@9.6.1', '@stryker-mutator/mocha-runner@9.6.1', 'mocha@11.7.5'];
const MINIMUM_PERCENT = 90;

const root = realpathSync(fileURLToPath(new URL('../..', import.meta.url)));
const tools = join(root, '.ts-play/stryker');
const results = join(root, '.ts-play/mutants');
const stryker = join(tools, 'node_modules/@stryker-mutator/core/bin/stryker.js');

/** @typedef {ReturnType<typeof select>[number]} Group */
/** @typedef {{ line: number, column: number }} Place */
/** @typedef {{ status: string, statusReason?: string, replacement: string, location: { start: Place, end: Place } }} Mutant */

function getStryker() {
  if (existsSync(stryker)) return;
  const options = ['--prefix', tools, '--no-save', '--ignore-scripts', '--no-fund', '--no-audit'];
  if (spawnSync('npm', ['install', ...options, ...PACKAGES], { stdio: 'inherit' }).status !== 0)
    throw new Error('npm could not install Stryker');
}

function getBubblewrap() {
  const unpacked = join(tools, 'bubblewrap/usr/bin/bwrap');
  const find = () => ['/usr/bin/bwrap', unpacked].find((path) => existsSync(path));
  if (!find()) unpack(join(tools, 'bubblewrap'), 'bubblewrap');
  const program = find();
  if (!program) throw new Error('mutants run only in a sandbox: install the package bubblewrap');
  return program;
}

/**
 * A mutant of code that deletes may delete anything. So it can write only to the results and to folders in memory, and it sees no
 * other process, no network and no device. Root keeps only its rights over files and users, which some specs need.
 */
function sandbox() {
  const rights =
    process.getuid?.() === 0 ? 'CHOWN DAC_OVERRIDE FOWNER FSETID KILL SETGID SETUID'.split(' ') : [];
  return [
    ...['--ro-bind', '/', '/', '--dev', '/dev', '--proc', '/proc', '--ro-bind', '/proc/sys', '/proc/sys'],
    ...['/tmp', '/var/tmp', '/run', '/var/lib'].flatMap((path) => ['--perms', '1777', '--tmpfs', path]),
    ...[root, realpathSync('node_modules')].flatMap((path) => ['--ro-bind', path, path]),
    ...['--bind', results, results, '--tmpfs', join(results, 'work'), '--setenv', 'HOME', '/tmp'],
    ...[
      '--unshare-pid',
      '--unshare-net',
      '--unshare-ipc',
      '--unshare-uts',
      '--new-session',
      '--die-with-parent',
    ],
    ...['--cap-drop', 'ALL', ...rights.flatMap((right) => ['--cap-add', `CAP_${right}`])],
  ];
}

/** Runs Node.js there. @returns whether it has succeeded */
function runInSandbox(/** @type {string[]} */ ...args) {
  const { status } = spawnSync(getBubblewrap(), [...sandbox(), process.execPath, ...args], {
    stdio: ['ignore', 'inherit', 'inherit'],
    env: { ...process.env, TS_PLAY_JOURNAL: 'false' },
  });
  return status === 0;
}

const compiledSpec = (/** @type {string} */ spec) => `dist/spec/${spec}.spec.js`;

/** Stryker works on a copy of the clone, in which only the mutated files are compiled again. */
function configOf(/** @type {Group} */ { name, code, specs }) {
  const compile = `node ${root}/node_modules/typescript/bin/tsc --ignoreConfig --noCheck --noResolve --rootDir . --outDir dist --target es2023 --module nodenext --verbatimModuleSyntax --rewriteRelativeImportExtensions`;
  return {
    mutate: code.flatMap(rangesOf),
    ignorePatterns: [
      '/.ts-play',
      '/.setup-lock',
      '/coverage',
      '/docs',
      '*.map',
      '*.ts',
      ...code.map((entry) => `!/${fileOf(entry)}`),
    ],
    tempDirName: join(results, 'work/stryker'),
    // With the real one, Stryker would need the compiler's API, which TypeScript 7 lacks.
    tsconfigFile: 'none',
    disableTypeChecks: false,
    buildCommand: `${compile} ${code.map(fileOf).join(' ')}`,
    plugins: ['@stryker-mutator/mocha-runner', join(root, 'spec/mutation/messages.mjs')],
    ignorers: ['messages'],
    testRunner: 'mocha',
    mochaOptions: { spec: specs.map(compiledSpec) },
    coverageAnalysis: 'perTest',
    // Each mutant that acts while a module loads would need a process of its own. They count as not caught.
    ignoreStatic: true,
    concurrency: 1,
    // A mutant that takes longer counts as caught, so a loaded machine needs room.
    timeoutMS: 20_000,
    timeoutFactor: 3,
    dryRunTimeoutMinutes: 15,
    incremental: true,
    incrementalFile: join(results, `${name}.json`),
    force: process.argv.includes('--all'),
    reporters: ['progress'],
    logLevel: 'warn',
  };
}

/** Prints the mutants that no spec has caught. @returns for each mutant whether one has */
function report(/** @type {Group} */ { name, code }) {
  /** @type {{ files: Record<string, { source: string, mutants: Mutant[] }> }} */
  const { files } = JSON.parse(readFileSync(join(results, `${name}.json`), 'utf8'));
  const short = (/** @type {string} */ text) => text.replace(/\s+/g, ' ').slice(0, 70);
  return code.map(fileOf).flatMap((file) => {
    const { source = '', mutants = [] } = files[file] ?? {};
    return mutants
      .filter(({ statusReason }) => statusReason !== MESSAGE)
      .map(({ status, replacement, location: { start, end } }) => {
        if (status === 'Killed' || status === 'Timeout') return true;
        const last = end.line === start.line ? end.column - 1 : undefined;
        const original = source.split('\n')[start.line - 1]?.slice(start.column - 1, last) ?? '';
        const note = status === 'Survived' ? '' : `  (${status === 'Ignored' ? 'not tried' : status})`;
        console.log(
          `${file}:${start.line}:${start.column}  ${short(original)}  →  ${short(replacement)}${note}`,
        );
        return false;
      });
  });
}

/** Prints a score. @returns the percentage of caught mutants */
function score(/** @type {string} */ name, /** @type {readonly boolean[]} */ mutants) {
  const caught = mutants.filter(Boolean).length;
  const percent = (100 * caught) / mutants.length;
  console.log(`${name}: ${caught} of ${mutants.length} mutants caught (${percent.toFixed(1)} %)`);
  return percent;
}

try {
  process.chdir(root);
  const groups = select(process.argv.slice(2).filter((word) => word !== '--all'));
  await prepareClone({ specs: true });
  getStryker();
  mkdirSync(join(results, 'work'), { recursive: true });
  const all = groups.flatMap((group) => {
    console.log(`\n== ${group.name}`);
    const config = join(results, `${group.name}.config.json`);
    writeFileSync(config, JSON.stringify(configOf(group)));
    if (!runInSandbox('spec/mutation/twice.mjs', ...group.specs.map(compiledSpec)))
      throw new Error(`the specs of ${group.name} must pass twice in one process: set them up in before()`);
    if (!runInSandbox(stryker, 'run', config)) throw new Error(`Stryker has failed for ${group.name}`);
    const mutants = report(group);
    score(group.name, mutants);
    return mutants;
  });
  if (!(score('\nin all', all) >= MINIMUM_PERCENT)) throw new Error(`that is less than ${MINIMUM_PERCENT} %`);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exit(1);
}
