// `npm test`: sets up, lints, checks types, runs the core specs, then builds the cluster on real hosts. The last line has the
// totals. `npm test -- all` runs everything, and `npm test -- ci` what fits into an hour. Specs without hosts run in parallel, and each file
// shows its results when it has ended. CONTRIBUTING.md lists the parts.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { prepareClone } from '../lib/launch/setup.mjs';
import { getAnsible } from './get-ansible.mjs';
import { getChromium } from './get-chromium.mjs';
import { getErlang } from './get-erlang.mjs';
import { getPrometheus } from './get-prometheus.mjs';
import { getShellcheck } from './get-shellcheck.mjs';
import { getShells } from './get-shells.mjs';
import { getSshd } from './get-sshd.mjs';
import { getSudo } from './get-sudo.mjs';
import { NODE_LINES, nodeLine } from './node-line.mjs';
import { isCore, NOT_DEFAULT, partsOf, RARE } from './parts.mjs';
import './source-maps.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
process.chdir(root);
await prepareClone({ specs: true });

// The specs of journals choose a folder. All other runs must not fill the one of the user.
process.env.TS_PLAY_JOURNAL = 'false';
// Specs without a lab use this machine as their host, which must get no records. Commands for a lab switch them on again.
process.env.TS_PLAY_UNDO = 'false';

const named = process.argv.slice(2).filter((word) => word.endsWith('.spec.ts'));
const words = process.argv.slice(2).filter((word) => !word.endsWith('.spec.ts'));
const nameOf = (file) => basename(file, '.spec.js');
const only = chosenParts();
const totals = { passed: 0, failed: 0, skipped: 0 };
/** What failed, a line each. They are repeated at the end, because the output of a whole run is long. */
const failures = [];
const FAILED = 'FAILED: ';

function chosenParts() {
  try {
    const parts = partsOf(words, [...specFiles('spec/e2e'), ...specFiles('spec/life')].map(nameOf));
    // `npm run spec -- FILE` passes the name of the part before the file.
    return named.length > 0 ? ['named'] : parts;
  } catch (error) {
    console.error(error.message);
    process.exit(1);
  }
}

/** A check that is a single command: it passes or fails as a whole. */
function check(name, command, args) {
  console.log(`\n== ${name}`);
  const { status } = spawnSync(command, args, { stdio: 'inherit' });
  totals[status === 0 ? 'passed' : 'failed'] += 1;
  if (status !== 0) failures.push(name);
}

/** The programs that specs need and that this machine may lack. */
function getPrograms() {
  getSshd(root);
  getSudo(root);
  getShells(root);
  getShellcheck(root);
  getErlang(root);
  getAnsible();
}

async function specs(name, files, jobs) {
  console.log(`\n== ${name}`);
  if (files.some((file) => file.endsWith('/browser.spec.js'))) getChromium(root);
  if (files.some((file) => /\/(alerts|fronts)\.spec\.js$/.test(file))) getPrometheus(root);
  const { default: Mocha } = await import('mocha');
  const parallel = jobs > 1 && files.length > 1;
  const mocha = new Mocha({
    timeout: 60_000,
    reporter: 'spec',
    forbidOnly: true,
    parallel,
    jobs,
    require: [join(root, 'spec/source-maps.mjs')],
  });
  if (!parallel && words.length + named.length === 0) mocha.grep(NOT_DEFAULT).invert();
  for (const file of files) mocha.addFile(file);
  if (!parallel) await mocha.loadFilesAsync();
  const { stats } = await new Promise((resolve) => {
    const runner = mocha.run(() => resolve(runner));
    runner.on('fail', (test, error) => {
      const [reason] = String(error?.message ?? error).split('\n');
      failures.push(`${test.fullTitle()}: ${reason}`);
    });
  });
  totals.passed += stats.passes;
  totals.failed += stats.failures;
  if (process.env.CI && stats.pending > 0) {
    console.log(`\n${stats.pending} specs were skipped, which counts as failed in CI`);
    totals.failed += stats.pending;
    failures.push(`${name}: ${stats.pending} specs were skipped`);
  } else totals.skipped += stats.pending;
}

/** The specs on real hosts that take longest. They begin first, so that both labs end at about the same time. */
const LONGEST = [
  'in-place',
  'blue-green',
  'scale',
  'site',
  'task-types',
  'lifecycle',
  'proxy-options',
  'estate',
  'applications',
  'trixie',
  'first-boot',
  'check-mode',
  'broker-sources',
  'rpm',
  'inter-node-tls',
  'existing-cluster',
  'broker-life',
  'proxy-health',
  'prove',
  'khepri',
  'install',
];

/**
 * Runs specs on real hosts in two labs at the same time, because a single lab leaves a third of the CPU idle. Each file has a
 * process of its own, whose output appears when it has ended. They share compiled programs, except for the spec that counts
 * how often something is compiled.
 */
async function onTwoLabs(files) {
  const rank = (file) => {
    const at = LONGEST.indexOf(basename(file, '.spec.js'));
    return at < 0 ? LONGEST.length : at;
  };
  const waiting = files.toSorted((one, other) => rank(one) - rank(other));
  const cache = mkdtempSync(join(tmpdir(), 'ts-play-builds-'));
  const lab = process.env.TS_PLAY_TEST_LAB ?? 'e2e';
  const work = async (name) => {
    for (let file = waiting.shift(); file !== undefined; file = waiting.shift()) {
      const source = relative(join(root, 'dist'), file).replace(/\.js$/, '.ts');
      const own = basename(source) === 'site.spec.ts' ? {} : { TS_PLAY_TEST_CACHE: cache };
      const started = Date.now();
      const child = spawn(process.execPath, [fileURLToPath(import.meta.url), source], {
        env: { ...process.env, TS_PLAY_TEST_LAB: name, ...own },
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      let output = '';
      child.stdout.setEncoding('utf8').on('data', (text) => {
        output += text;
      });
      await once(child, 'close');
      console.log(`${output.trimEnd()}\n(${source}: ${Math.round((Date.now() - started) / 1000)} s)`);
      const [, passed, failed] = /(\d+) passed, (\d+) failed.*\n$/.exec(output) ?? [];
      totals.passed += Number(passed ?? 0);
      // A process without totals has crashed.
      totals.failed += Number(failed ?? 1);
      if (failed === undefined) failures.push(`${source}: ended without a result`);
      for (const line of output.split('\n'))
        if (line.startsWith(FAILED)) failures.push(`${source}: ${line.slice(FAILED.length)}`);
    }
  };
  await Promise.all([work(lab), work(`${lab}1`)]);
  rmSync(cache, { recursive: true, force: true });
}

function specFiles(folder) {
  return readdirSync(join(root, 'dist', folder), { recursive: true })
    .filter((file) => file.endsWith('.spec.js'))
    .map((file) => join(root, 'dist', folder, file))
    .sort();
}

/** Checks the tarball that would be published: its files, and its types for ESM, CommonJS and bundlers. */
function checkPackage() {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-pack-'));
  check('npm pack', 'npm', ['pack', '--silent', '--ignore-scripts', '--pack-destination', folder]);
  const [tarball = 'none.tgz'] = readdirSync(folder);
  const path = join(folder, tarball);
  tool('content of the package', 'publint/src/cli.js', path, '--strict');
  tool(
    'types resolve',
    '@arethetypeswrong/cli/dist/index.js',
    path,
    '--config-path',
    join(root, '.attw.json'),
  );
  rmSync(folder, { recursive: true, force: true });
}

/** Excludes specs that start the whole program many times, or compile. */
function isQuick(file) {
  return !/\/spec\/(cli\/main|report\/html\/browser|launch|dev|docs|lab|temporal|roles\/domain\/build)\b/.test(
    file,
  );
}

/** Why this machine can't run real hosts; `undefined` when it can. */
function noHosts() {
  if (process.platform !== 'linux') return 'they need Linux';
  if (process.getuid?.() !== 0) return 'they need root';
  if (!existsSync('/usr/bin/apt-get')) return 'they need Debian or Ubuntu';
  return undefined;
}

/** They run only if they are named, because they take long or need micromamba. */
const isOnRequest = (file) =>
  /\/(releases|proxy-sources|rust-tools|selinux-policy|vm|walk)\.spec\.js$/.test(file);

const wants = (part) => only.includes(part);
const leftOut = wants('ci') ? RARE.filter((name) => !wants(name)) : [];
const isUsual = (file) => !isOnRequest(file) && !leftOut.includes(nameOf(file));
const [e2e, life] = ['e2e', 'life'].map((part) =>
  specFiles(`spec/${part}`).filter((file) => (wants(part) && isUsual(file)) || wants(nameOf(file))),
);
const node = process.execPath;
/** A check with a program of an installed package. */
const tool = (name, path, ...args) => check(name, node, [join(root, 'node_modules', path), ...args]);
const needsHosts = (file) => /\/(e2e|life)\//.test(file);
const unitSpecs = specFiles('spec').filter((file) => !needsHosts(file));
const coverage = join(root, 'coverage');

if (only.includes('named')) {
  const files = named.map((file) => join(root, 'dist', relative(root, file).replace(/\.ts$/, '.js')));
  const missing = files.filter((file) => !existsSync(file));
  if (missing.length > 0) {
    console.error(`there is no spec ${missing.join(', ')}`);
    process.exit(1);
  }
  if (!files.every(needsHosts)) getPrograms();
  await specs('specs', files, 1);
}
if (wants('lint')) {
  tool('lint, format, floating promises', '@biomejs/biome/bin/biome', 'check', '--error-on-warnings', '.');
  check('layers and cycles', node, [join(root, 'lib/dev/layers.mjs')]);
  tool('unused files, exports and packages', 'knip/bin/knip.js', '--no-progress', '--no-config-hints');
  check('generated files', node, [join(root, 'lib/dev/generate.mjs'), '--check']);
}
if (wants('types')) {
  tool('types', 'typescript/bin/tsc', '-p', root, '--noEmit');
  tool(
    'types of scripts with @ts-check',
    'typescript/bin/tsc',
    '-p',
    join(root, 'spec/tsconfig.scripts.json'),
  );
  tool('types of code for browsers', 'typescript/bin/tsc', '-p', join(root, 'lib/report/html/client'));
}
if (wants('package')) checkPackage();
if (wants('api')) check('API reference', 'npm', ['run', '--silent', 'api']);
const covered = wants('coverage');
if (covered) {
  rmSync(coverage, { recursive: true, force: true });
  // The processes that run specs write it.
  process.env.NODE_V8_COVERAGE = join(coverage, 'raw');
}
if (wants('specs') || covered) {
  getPrograms();
  await specs('specs', unitSpecs, availableParallelism());
}
if (covered) {
  delete process.env.NODE_V8_COVERAGE;
  tool('coverage', 'c8/bin/c8.js', 'report', '--check-coverage');
}
if (wants('core')) {
  getPrograms();
  await specs('core specs', unitSpecs.filter(isCore), availableParallelism());
}
// The quick specs show differences between versions of Node.js. Specs that take minutes run only on the current one.
if (only.includes('quick')) {
  getPrograms();
  await specs(`quick specs on Node.js ${process.version}`, unitSpecs.filter(isQuick), availableParallelism());
}
const lines = only.filter((word) => /^\d+$/.test(word));
for (const line of only.includes('node') ? (lines.length > 0 ? lines : NODE_LINES) : [])
  check(`quick specs on Node.js ${line}`, nodeLine(root, line), [join(root, 'spec/run.mjs'), 'quick']);
if (e2e.length + life.length > 0) {
  const reason = noHosts();
  if (reason === undefined) {
    if (life.length < 2) await specs('on real hosts', [...e2e, ...life], 1);
    else await onTwoLabs([...e2e, ...life]);
  } else {
    console.log(`\n== on real hosts\nSKIPPED: the tests on real hosts were not run: ${reason}`);
    totals[process.env.CI ? 'failed' : 'skipped'] += 1;
    if (process.env.CI) failures.push(`on real hosts: ${reason}`);
  }
}

if (leftOut.length > 0) console.log(`\nLeft to npm test -- rare: ${leftOut.join(', ')}`);
if (failures.length > 0) console.log(`\n${failures.map((failure) => FAILED + failure).join('\n')}`);
const skipped = totals.skipped > 0 ? `, ${totals.skipped} skipped` : '';
console.log(`\n${totals.passed} passed, ${totals.failed} failed${skipped}`);
// Exit explicitly, so that a leftover handle can't keep the process alive and hide the result.
process.exit(totals.failed === 0 ? 0 : 1);
