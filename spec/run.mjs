// @ts-check
// `npm test`: sets up the clone, runs the chosen parts, and prints a table of times. The last line has the totals.
// spec/README.md explains the parts and the tiers.
import { spawnSync } from 'node:child_process';
import { whyNoLab } from '../lib/launch/lab-probe.mjs';
import { prepareClone } from '../lib/launch/setup.mjs';
import { checkAnswers, declaredQueries, hasData, loggedAnswers } from './runner/answers.mjs';
import { root } from './runner/files.mjs';
import { LOCAL, lastSeconds, writeLastRuns } from './runner/last-runs.mjs';
import { NO_FILE } from './runner/mocha.mjs';
import { phasesOf } from './runner/phases.mjs';
import { isWholePass, PROGRESS, Progress, SEED } from './runner/progress.mjs';
import { makeResult, mergeByName, minutes, recordSkip, summary, total } from './runner/results.mjs';
import { select } from './runner/selection.mjs';

/** @import { Result } from './runner/results.mjs' */

const CLUSTER_HINT =
  'This tier starts no broker. To test the cluster on real hosts, run `npm test -- site` or `npm test -- ci` as root on Debian.';

process.chdir(root);
// The exit listeners remove the temporary directories.
process.once('SIGINT', () => process.exit(130));
process.once('SIGTERM', () => process.exit(143));
const selection = orExit(() => select(process.argv.slice(2)));
const { parts, tier } = selection;

process.env['TS_PLAY_TEST_TIER'] = tier;

const progress = parts.includes('full') ? orExit(() => new Progress(!parts.includes('afresh'))) : undefined;
if (progress) process.env['TS_PLAY_TEST_RECORD'] = 'true';
/** @type {Result[]} */
const results = (progress?.passes ?? []).map((result) => ({ ...result, note: 'earlier run' }));
/** What the time limit has left for a later run. @type {string[]} */
const postponed = [];
const hasPassed = () => results.every(({ failures }) => failures.length === 0);
const notes = [`Tier ${tier}, SEED=${SEED}, Node.js ${process.version}`];
console.log(notes[0]);

verifyPrerequisites();
if (hasPassed()) await runPhases();
await judgeAnswers();
if (progress) recordPass(progress);
finish();

/** @template T @param {() => T} make */
function orExit(make) {
  try {
    return make();
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exit(1);
  }
}

/** Reports what this machine lacks before anything is installed. */
function verifyPrerequisites() {
  const reason = selection.hosts.length > 0 ? whyNoLab() : undefined;
  if (reason !== undefined) {
    notes.push(`SKIPPED: the tests on real hosts: ${reason}`);
    console.log(notes.at(-1));
    const result = makeResult('on real hosts');
    recordSkip(result, reason);
    results.push(result);
    selection.hosts = [];
  }
  const check = selection.checks.find(({ needsMicromamba }) => needsMicromamba);
  if (check && spawnSync('micromamba', ['--version']).error) {
    const failures = ['micromamba is not on PATH: install it, or run plain `npm test`'];
    results.push(makeResult(check.name, { failures }));
  }
}

async function runPhases() {
  const build = { name: 'install and build', run: () => prepareClone({ specs: true }) };
  for (const { name, run } of [build, ...phasesOf(selection, results, record, hasTimeFor)]) {
    if (parts.includes('ci') && !hasPassed()) {
      notes.push(`NOT RUN, because an earlier phase failed: ${name}`);
      continue;
    }
    const started = process.uptime();
    await run();
    if (selection.isSerial) continue;
    notes.push(`${minutes(process.uptime() - started)} min: ${name}`);
    console.log(`\n==== ${notes.at(-1)}`);
  }
}

/** Checks the answers of the brokers in this run. `full` also names the queries that have had no data. */
async function judgeAnswers() {
  const answers = loggedAnswers();
  if (answers.length > 0) results.push(await checkAnswers(answers));
  if (!progress) return;
  progress.addAnswered(answers.filter(hasData).map(({ id }) => id));
  const missing = (await declaredQueries())
    .map(({ id }) => id)
    .filter((id) => !progress.answered.includes(id));
  if (missing.length > 0)
    notes.push(`NO DATA: no broker has answered these queries with data: ${missing.sort().join(', ')}`);
}

/** @param {Result} result */
function record(result) {
  results.push(result);
  progress?.add(result);
  // A failure that belongs to no file may come from any of them.
  if (result.name === NO_FILE) progress?.forget(selection.local);
}

/** Writes spec/last-runs.json if every test has run and passed. @param {Progress} pass */
function recordPass(pass) {
  const { release, commit, passes } = pass;
  if (postponed.length > 0 || !results.every(isWholePass))
    return void notes.push(`INCOMPLETE: run this again to continue with what ${PROGRESS} does not list`);
  const local = passes.filter(({ name }) => selection.local.includes(name));
  const others = passes.filter((result) => !local.includes(result));
  writeLastRuns([...others, total(LOCAL, local)], { release, commit, seed: SEED });
  pass.end();
  notes.push(
    `COMPLETE on ${commit}: run \`npm run generate\`, and commit its files with spec/last-runs.json`,
  );
}

/**
 * Whether a spec or check can end within the time limit, according to its last run.
 * @param {string} name
 * @param {number} [share] the part of it that would start
 */
function hasTimeFor(name, share = 1) {
  const seconds = share * lastSeconds(name);
  const fits = process.uptime() + seconds < 60 * selection.minutes;
  if (!fits) postponed.push(name);
  if (seconds >= 60 * selection.minutes)
    notes.push(`TOO LONG for this limit: ${name} needs more than --minutes=${Math.ceil(seconds / 60)}`);
  return fits;
}

/** Exits explicitly, so that a leftover handle can't keep the process alive. A pipe must get the whole summary first. */
function finish() {
  const exit = () => process.stdout.write('', () => process.exit(hasPassed() ? 0 : 1));
  // The runner that has started this one as an ordinary user prints the summary.
  if (process.send) return void process.send(results, exit);
  if (postponed.length > 0)
    notes.push(`NOT RUN within the time limit, so run this again: ${[...new Set(postponed)].join(', ')}`);
  if (parts.includes('quick')) notes.push(CLUSTER_HINT);
  console.log(`\n${summary(mergeByName(results), process.uptime(), notes)}`);
  exit();
}
