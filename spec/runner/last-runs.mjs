// @ts-check
// Writes the last result of each host spec and check of the full tier to spec/last-runs.json. The support matrix is generated from that file.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, specName } from './files.mjs';

const FILE = join(root, 'spec/last-runs.json');
const VERSION = 1;

/**
 * @param {import('./results.mjs').Result} result
 * @param {string} commit the code that was tested
 */
export function recordLastRun({ name, passed, skipped, failures, figures }, commit) {
  // A spec that this machine skips entirely has not run.
  if (passed + failures.length === 0) return;
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const date = new Date().toISOString().slice(0, 10);
  const runs = Object.entries({
    ...(existsSync(FILE) && JSON.parse(readFileSync(FILE, 'utf8')).runs),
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
  writeFileSync(FILE, `${JSON.stringify({ version: VERSION, runs: Object.fromEntries(runs) }, null, 2)}\n`);
}
