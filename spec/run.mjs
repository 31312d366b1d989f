// @ts-check
// `npm test`: sets up the clone, runs the chosen parts, and prints a table of times. The last line has the totals.
// CONTRIBUTING.md lists the parts.
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { prepareClone } from '../lib/launch/setup.mjs';
import { CHECKS, check, tool } from './runner/checks.mjs';
import { needsHosts, root, specFiles, specName } from './runner/files.mjs';
import { runOnLabs, whyNoHosts } from './runner/labs.mjs';
import { runMocha } from './runner/mocha.mjs';
import { NODE_LINES, nodeLine } from './runner/node-line.mjs';
import { chosenHostSpecs, HOST_SPECS, isCore, isDefault, isQuick, partsOf } from './runner/parts.mjs';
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
const hostSpecs = chosenHostSpecs(parts, files.filter(needsHosts));
const progress = parts.includes('rest') ? new Progress(join(root, '.ts-play/tests/rest.json')) : undefined;
const commit = spawnSync('git', ['describe', '--always', '--dirty'], { encoding: 'utf8' }).stdout?.trim();
if (parts.includes('afresh')) progress?.clear();
const results = progress?.read() ?? [];

if (named.length > 0) results.push(...(await runMocha(named)));
for (const [part, run] of Object.entries(CHECKS)) if (parts.includes(part)) results.push(...run());
await (parts.includes('coverage') ? withCoverage(runStages) : runStages());
if (parts.includes('quick')) await runWithoutHosts(`quick specs on Node.js ${process.version}`, isQuick);
await runOnHosts(hostSpecs.filter(isOpen));
if (parts.includes('node')) runOnOtherNodes();

const hasPassed = results.every(({ failures }) => failures.length === 0);
// A run that skipped whole specs, for example without root, is not finished.
if (hasPassed && results.every(({ passed, skipped }) => passed > 0 || skipped === 0)) progress?.clear();
console.log(`\n${summary(results, process.uptime())}`);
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

/** Whether a spec or check has no result yet, in this run or in the run that it continues. @param {string} name */
function isOpen(name) {
  return results.every((result) => result.name !== name);
}

/** @param {Result} result */
function record(result) {
  results.push(result);
  progress?.add(result, commit || 'an unknown commit');
}

/**
 * @param {string} title
 * @param {(file: string) => boolean} isWanted
 */
async function runWithoutHosts(title, isWanted) {
  console.log(`\n== ${title}`);
  const chosen = files.filter((file) => !needsHosts(file) && isWanted(file));
  results.push(...(await runMocha(chosen, { jobs: availableParallelism() })));
}

/** The first stage is plain `npm test`. CI runs the same stage, and then the remaining specs. */
async function runStages() {
  const hasCore = parts.includes('core');
  if (hasCore) await runStage('core specs', isCore, isDefault);
  if (parts.includes('specs') || parts.includes('coverage'))
    await runStage('specs', (file) => !(hasCore && isCore(file)), isLight);
}

/** @param {() => Promise<void>} run */
async function withCoverage(run) {
  rmSync('coverage', { recursive: true, force: true });
  // The processes that run specs write to this directory.
  process.env['NODE_V8_COVERAGE'] = join(root, 'coverage/raw');
  await run();
  delete process.env['NODE_V8_COVERAGE'];
  results.push(tool('coverage', 'c8/bin/c8.js', 'report', '--check-coverage'));
}

/** @param {string} file */
function isLight(file) {
  return HOST_SPECS[specName(file)]?.isLight === true;
}

/**
 * Runs host specs in one lab while the specs without hosts use the CPU time that the lab leaves idle.
 * @param {string} title
 * @param {(file: string) => boolean} isWanted selects the specs without hosts
 * @param {(file: string) => boolean} isAlongside selects the host specs
 */
async function runStage(title, isWanted, isAlongside) {
  const alongside = whyNoHosts() === undefined ? hostSpecs.filter(isAlongside) : [];
  await Promise.all([
    runWithoutHosts(title, isWanted),
    alongside.length > 0 && runOnLabs(alongside, record, 1),
  ]);
}

/** @param {readonly string[]} chosen */
async function runOnHosts(chosen) {
  if (chosen.length === 0) return;
  console.log('\n== on real hosts');
  const reason = whyNoHosts();
  if (reason !== undefined) {
    console.log(`SKIPPED: the tests on real hosts were not run: ${reason}`);
    const result = makeResult('on real hosts');
    recordSkip(result, reason);
    results.push(result);
  } else if (chosen.length > 1 || progress) await runOnLabs(chosen, record);
  else results.push(...(await runMocha(chosen)));
}

/** The quick specs show differences between versions of Node.js. Specs that take minutes run only on the current version. */
function runOnOtherNodes() {
  const versions = parts.filter((word) => /^\d+$/.test(word));
  for (const version of versions.length > 0 ? versions : NODE_LINES) {
    const name = `quick specs on Node.js ${version}`;
    if (isOpen(name)) record(check(name, nodeLine(root, version), 'spec/run.mjs', 'quick'));
  }
}
