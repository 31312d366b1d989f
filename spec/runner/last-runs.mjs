// @ts-check
// Writes the last result of each host spec and check of the full tier to spec/last-runs.json. The support matrix is generated from that file.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, specName } from './files.mjs';

const FILE = join(root, 'spec/last-runs.json');
const VERSION = 1;
/** @type {{ version: string }} */
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/**
 * @param {import('./results.mjs').Result} result
 * @param {string} commit the code that was tested
 */
export function recordLastRun({ name, passed, skipped, failures, figures }, commit) {
  // A spec that this machine skips entirely has not run.
  if (passed + failures.length === 0) return;
  const date = new Date().toISOString().slice(0, 10);
  const runs = Object.entries({
    ...read().runs,
    [specName(name)]: {
      version,
      commit,
      date,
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

/** @returns {{ runs?: object, answered?: Record<string, string> }} */
function read() {
  return existsSync(FILE) ? JSON.parse(readFileSync(FILE, 'utf8')) : {};
}

/** @param {object} fields */
function write(fields) {
  writeFileSync(FILE, `${JSON.stringify({ version: VERSION, ...read(), ...fields }, null, 2)}\n`);
}
