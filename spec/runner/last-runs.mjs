// @ts-check
// spec/last-runs.json has the last result of each host spec and check of the full tier. `full` resumes from it, and the support
// matrix is generated from it.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, specName, writeAtomically } from './files.mjs';
import { isKept, subjectHash } from './subjects.mjs';

const FILE = join(root, 'spec/last-runs.json');
const VERSION = 1;
/** @type {{ version: string }} */
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/** The code that was tested: its commit, the hash of its files, and the seed of the random cases. */
/** @typedef {{ commit: string, source: string, seed: string }} Origin */
/** @typedef {Partial<Origin> & { version: string, subject?: string, date: string, passed: number, failed: number, skipped: number, seconds?: number }} Run */

/** @param {string} name the path of a spec, or the name of a check @returns {Run | undefined} */
export function lastRun(name) {
  return read().runs?.[specName(name)];
}

/**
 * Why a spec or check must run before a release, or undefined if all its tests have passed for this version and subject.
 * @param {string} name the path of a spec, or the name of a check
 */
export function whyStale(name) {
  const run = lastRun(name);
  if (!run) return 'has no record';
  if (run.failed > 0) return 'has failed';
  if (run.version !== version && !isKept(name)) return `last ran with ${run.version}`;
  if (run.subject !== subjectHash(name)) return 'has a subject that changed since its last run';
  return run.skipped > 0 ? 'has skipped tests' : undefined;
}

/** Failed specs first, then those without a record, then the oldest. @param {readonly string[]} files */
export function byUrgency(files) {
  const rank = (/** @type {string} */ file) => {
    const run = lastRun(file);
    return run === undefined ? '1' : run.failed > 0 ? '0' : `2 ${run.version} ${run.date}`;
  };
  return files.toSorted((a, b) => rank(a).localeCompare(rank(b), 'en', { numeric: true }));
}

/**
 * @param {import('./results.mjs').Result} result
 * @param {Origin} origin
 */
export function recordLastRun({ name, passed, skipped, failures, figures, seconds }, origin) {
  // A spec that this machine skips entirely has not run.
  if (passed + failures.length === 0) return;
  const date = new Date().toISOString().slice(0, 10);
  const runs = Object.entries({
    ...read().runs,
    [specName(name)]: {
      version,
      ...origin,
      subject: subjectHash(name),
      date,
      // A failure can end a spec early, and the time limit needs its whole duration.
      seconds: Math.round(failures.length > 0 ? Math.max(seconds, lastRun(name)?.seconds ?? 0) : seconds),
      passed,
      failed: failures.length,
      skipped,
      ...(failures.length === 0 && { figures }),
    },
  }).sort(([a], [b]) => (a < b ? -1 : 1));
  write({ runs: Object.fromEntries(runs) });
}

/** Stores that brokers have answered these queries with data. @param {readonly string[]} ids */
export function recordAnswered(ids) {
  const all = { ...read().answered, ...Object.fromEntries(ids.map((id) => [id, version])) };
  write({ answered: Object.fromEntries(Object.entries(all).sort()) });
}

/** The queries that no broker has answered with data for this version. @param {readonly string[]} ids */
export function unanswered(ids) {
  const { answered = {} } = read();
  return ids.filter((id) => answered[id] !== version).sort();
}

/** @returns {{ runs?: Record<string, Run>, answered?: Record<string, string> }} */
function read() {
  try {
    return existsSync(FILE) ? JSON.parse(readFileSync(FILE, 'utf8')) : {};
  } catch (error) {
    console.error(`cannot read spec/last-runs.json: ${error instanceof Error ? error.message : error}`);
    console.error(
      'After a merge, keep the newer record of each spec. Otherwise, run: git restore spec/last-runs.json',
    );
    process.exit(1);
  }
}

/** @param {object} fields */
function write(fields) {
  writeAtomically(FILE, `${JSON.stringify({ version: VERSION, ...read(), ...fields }, null, 2)}\n`);
}
