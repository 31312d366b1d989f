// @ts-check
// `npm test`: sets up the clone, runs the chosen parts, and prints a table of times. The last line has the totals.
// CONTRIBUTING.md lists the parts.
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { prepareClone } from '../lib/launch/setup.mjs';
import { COVERAGE, checksOf } from './runner/checks.mjs';
import { readDurations, slowerParts, writeDurations } from './runner/durations.mjs';
import { needsHosts, root, specFiles } from './runner/files.mjs';
import { runOnLab, whyNoHosts } from './runner/labs.mjs';
import { recordLastRun } from './runner/last-runs.mjs';
import { getPrograms, runMocha } from './runner/mocha.mjs';
import { chosenHostSpecs, isCore, isQuick, partsOf } from './runner/parts.mjs';
import { Progress } from './runner/progress.mjs';
import { makeResult, recordSkip, summary } from './runner/results.mjs';

/** @import { Result } from './runner/results.mjs' */

process.chdir(root);
await prepareClone({ specs: true });

// The specs of journals choose a folder. All other runs must not fill the one of the user.
process.env['TS_PLAY_JOURNAL'] = 'false';
// Specs without a lab use this machine as their host, which must get no records. Commands for a lab switch them on again.
process.env['TS_PLAY_UNDO'] = 'false';

const args = process.argv.slice(2);
const files = specFiles();
const named = args.filter((word) => word.endsWith('.spec.ts')).map((file) => relative(root, file));
const parts = chosenParts();
const isSample = parts.includes('sample');
if (isSample) process.env['TS_PLAY_TEST_SAMPLE'] = 'true';
const durations = readDurations();
const progress = parts.includes('rest') ? new Progress(join(root, '.ts-play/tests/rest.json')) : undefined;
const description = spawnSync('git', ['describe', '--always', '--dirty'], { encoding: 'utf8' });
const commit = description.stdout?.trim() || 'an unknown commit';
if (parts.includes('afresh')) progress?.clear();
const results = progress?.read() ?? [];

if (named.length > 0) results.push(...(await runMocha(named)));
else await runParts();

const hasPassed = results.every(({ failures }) => failures.length === 0);
// A run that skipped whole specs, for example without root, is not finished.
if (hasPassed && results.every(({ passed, skipped }) => passed > 0 || skipped === 0)) progress?.clear();
const slower = parts.includes('ci') ? slowerParts(results, durations) : [];
if (parts.includes('ci') && parts.includes('record')) writeDurations(results, process.uptime());
console.log(`\n${summary(results, process.uptime(), slower)}`);
// Exit explicitly, so that a leftover handle can't keep the process alive. A pipe must get the whole summary first.
process.stdout.write('', () => process.exit(hasPassed ? 0 : 1));

/** @returns {readonly string[]} */
function chosenParts() {
  try {
    const missing = named.filter((file) => !files.includes(file));
    if (missing.length > 0) throw new Error(`there is no spec ${missing.join(', ')}`);
    const words = args.filter((word) => !word.endsWith('.spec.ts'));
    const chosen = partsOf(words);
    if (named.length === 0) return chosen;
    // `npm run spec -- FILE` passes the name of a part before the file.
    const others = words.filter((word) => !['specs', 'hosts'].includes(word));
    if (others.length > 0)
      throw new Error(`${others.join(', ')} cannot be combined with spec files: run them separately`);
    return [];
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exit(1);
  }
}

/** Labs wait for brokers and timers half of the time, so the checks and the specs without hosts run beside both of them. */
async function runParts() {
  const waiting = runnableHostSpecs();
  const checks = checksOf(parts).filter(({ name }) => isOpen(name));
  const local = specsWithoutHosts();
  if (waiting.length === 1 && checks.length + local.length === 0 && !parts.includes('record')) {
    // A single spec shows its output while it runs.
    results.push(...(await runMocha(waiting)));
    return;
  }
  // The first start of a lab also uses apt, which allows only one process.
  if (local.length + waiting.length > 0) getPrograms([...local, ...waiting]);
  const runLab = async (/** @type {string} */ lab) => {
    for (let file = waiting.shift(); file !== undefined; file = waiting.shift())
      record(await runOnLab(file, lab));
  };
  const lab = process.env['TS_PLAY_TEST_LAB'] ?? 'e2e';
  const runOthers = async () => {
    for (const { run } of checks) record(await run());
    if (local.length > 0) await runWithoutHosts(local);
  };
  await Promise.all([runLab(lab), runLab(`${lab}1`), runOthers()]);
}

/** The chosen specs on real hosts, or none if this machine can't run them. */
function runnableHostSpecs() {
  const chosen = chosenHostSpecs(parts, files.filter(needsHosts)).filter(isOpen);
  const reason = whyNoHosts();
  if (chosen.length === 0 || reason === undefined) return chosen;
  console.log(`SKIPPED: the tests on real hosts were not run: ${reason}`);
  const result = makeResult('on real hosts');
  recordSkip(result, reason);
  results.push(result);
  return [];
}

/** The slowest files come first, so that all jobs end at about the same time. */
function specsWithoutHosts() {
  const isChosen = (/** @type {string} */ file) =>
    parts.includes('specs') ||
    parts.includes('coverage') ||
    (parts.includes('core') && isCore(file)) ||
    (parts.includes('quick') && isQuick(file));
  return files
    .filter((file) => !needsHosts(file) && isChosen(file))
    .sort((a, b) => (durations[b] ?? 0) - (durations[a] ?? 0));
}

/** @param {readonly string[]} chosen */
async function runWithoutHosts(chosen) {
  console.log(`\n== specs without hosts, on Node.js ${process.version}`);
  if (parts.includes('coverage')) {
    rmSync('coverage', { recursive: true, force: true });
    // The processes that run specs write to this directory.
    process.env['NODE_V8_COVERAGE'] = join(root, 'coverage/raw');
  }
  results.push(...(await runMocha(chosen, { jobs: availableParallelism() })));
  delete process.env['NODE_V8_COVERAGE'];
  if (parts.includes('coverage')) results.push(await COVERAGE.run());
}

/** Whether a spec or check has no result yet, in this run or in the run that it continues. @param {string} name */
function isOpen(name) {
  return results.every((result) => result.name !== name);
}

/** @param {Result} result */
function record(result) {
  results.push(result);
  progress?.add(result, commit);
  if (parts.includes('record') && !isSample) recordLastRun(result, commit);
}
