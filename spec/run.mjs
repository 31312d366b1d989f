// @ts-check
// `npm test`: sets up the clone, runs the chosen parts, and prints a table of times. The last line has the totals.
// spec/README.md explains the parts and the tiers.
import { spawnSync } from 'node:child_process';
import { whyNoLab } from '../lib/launch/lab-probe.mjs';
import { prepareClone } from '../lib/launch/setup.mjs';
import { checkAnswers, declaredQueries, hasData, loggedAnswers } from './runner/answers.mjs';
import { root } from './runner/files.mjs';
import { lastRun, recordAnswered, recordLastRun, unanswered } from './runner/last-runs.mjs';
import { NO_FILE } from './runner/mocha.mjs';
import { phasesOf } from './runner/phases.mjs';
import {
  cancelRepeat,
  forgetLocalPasses,
  forgetPasses,
  passedEarlier,
  rememberPass,
  SEED,
} from './runner/progress.mjs';
import { makeResult, mergeByName, minutes, recordSkip, summary, total } from './runner/results.mjs';
import { select } from './runner/selection.mjs';
import { LOCAL, sourceHash, subjectHash } from './runner/subjects.mjs';

/** @import { Result } from './runner/results.mjs' */

const CLUSTER_HINT =
  'This tier starts no broker. To test the cluster on real hosts, run `npm test -- site` or `npm test -- ci` as root on Debian.';

process.chdir(root);
// The exit listeners remove the temporary directories.
process.once('SIGINT', () => process.exit(130));
process.once('SIGTERM', () => process.exit(143));
const selection = selectOrExit();
const { parts, tier } = selection;

process.env['TS_PLAY_TEST_TIER'] = tier;

const description = spawnSync('git', ['describe', '--always', '--dirty'], { encoding: 'utf8' });
const commit = description.stdout?.trim() || 'an unknown commit';
const isFull = parts.includes('full');
const source = parts.includes('record') ? sourceHash() : '';
if (parts.includes('record')) {
  process.env['TS_PLAY_TEST_RECORD'] = 'true';
  // A record has the subject as it was built, even if a file is edited during the run.
  for (const name of [LOCAL, ...selection.hosts, ...selection.checks.map((check) => check.name)])
    subjectHash(name);
}
const resumable = [
  ...selection.hosts,
  ...selection.checks.filter((check) => check.isExclusive).map(({ name }) => name),
];
if (parts.includes('afresh')) {
  forgetLocalPasses();
  forgetPasses(resumable);
}
const earlier = isFull ? passedEarlier(resumable, source) : [];
/** @type {Result[]} */
const results = [...earlier];
/** What the time limit has left for a later run. @type {string[]} */
const postponed = [];
const isLocal = (/** @type {Result} */ { name }) => name === NO_FILE || selection.local.includes(name);
const hasPassed = () => results.every(({ failures }) => failures.length === 0);
const notes = [`Tier ${tier}, SEED=${SEED}, Node.js ${process.version}`];
console.log(notes[0]);

verifyPrerequisites();
if (hasPassed()) await runPhases();
await judgeAnswers();
recordLocalSpecs();
finish();

function selectOrExit() {
  try {
    return select(process.argv.slice(2));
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
  const build = { name: 'install and build, with the type check', run: () => prepareClone({ specs: true }) };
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

/** Checks the answers of the brokers in this run. The records remember which queries have had data. */
async function judgeAnswers() {
  const answers = loggedAnswers();
  if (answers.length > 0) {
    const result = await checkAnswers(answers);
    results.push(result);
    if (parts.includes('record') && result.failures.length === 0)
      recordAnswered(answers.filter(hasData).map(({ id }) => id));
  }
  if (!isFull) return;
  const missing = unanswered((await declaredQueries()).map(({ id }) => id));
  if (missing.length > 0)
    notes.push(`NO DATA: no broker has answered these queries with data: ${missing.join(', ')}`);
}

/** @param {Result} result */
function record(result) {
  results.push(result);
  if (isFull) rememberPass(result, commit, source);
  if (result.failures.length > 0) forgetPasses([result.name]);
  if (isFull && result.name === NO_FILE) forgetLocalPasses();
  if (!parts.includes('record') || tier !== 'full') return;
  cancelRepeat(result);
  if (!isLocal(result)) recordLastRun(result, { commit, source, seed: SEED });
}

/** The specs without hosts share one record, which needs a failure or a result of each. */
function recordLocalSpecs() {
  const local = results.filter(isLocal);
  const hasAllRun = selection.local.every((file) => local.some(({ name }) => name === file));
  const sum = total(LOCAL, local);
  if (parts.includes('record') && tier === 'full' && (sum.failures.length > 0 || hasAllRun))
    recordLastRun(sum, { commit, source, seed: SEED });
}

/**
 * Whether a spec or check can end within the time limit, according to its last run.
 * @param {string} name
 * @param {number} [share] the part of it that would start
 */
function hasTimeFor(name, share = 1) {
  const seconds = share * (lastRun(name)?.seconds ?? 0);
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
  const merged = mergeByName(results);
  for (const { name, note } of earlier.filter((each) => each.source !== source))
    notes.push(
      `OTHER SOURCE: ${name} passed before the latest change (${note}); \`npm test -- full afresh\` repeats it`,
    );
  if (postponed.length > 0)
    notes.push(`NOT RUN within the time limit, so run this again: ${[...new Set(postponed)].join(', ')}`);
  // A run that skipped whole specs, for example without root, is not finished.
  const isComplete =
    postponed.length === 0 && merged.every(({ passed, skipped }) => passed > 0 || skipped === 0);
  if (isFull && hasPassed() && isComplete) forgetLocalPasses();
  if (parts.includes('quick')) notes.push(CLUSTER_HINT);
  console.log(`\n${summary(merged, process.uptime(), notes)}`);
  exit();
}
