// @ts-check
// spec/last-runs.json describes the last complete pass of `full`. The support matrix is generated from it.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, specName, writeAtomically } from './files.mjs';

/** The name of the one entry of all specs that need no hosts. */
export const LOCAL = 'specs without hosts';

const FILE = join(root, 'spec/last-runs.json');
const FORMAT = 3;

/** How long a spec or check took in the last pass, or 0. @param {string} name the path of a spec, or the name of a check */
export function lastSeconds(name) {
  /** @type {{ runs?: Record<string, { seconds: number }> }} */
  const { runs } = existsSync(FILE) ? JSON.parse(readFileSync(FILE, 'utf8')) : {};
  return runs?.[specName(name)]?.seconds ?? 0;
}

/**
 * @param {readonly import('./results.mjs').Result[]} results
 * @param {{ release: string, commit: string, seed: string }} origin the commit is that of the last part
 */
export function writeLastRuns(results, origin) {
  const date = new Date().toISOString().slice(0, 10);
  const runs = Object.fromEntries(
    results
      .toSorted((a, b) => (specName(a.name) < specName(b.name) ? -1 : 1))
      .map(({ name, commit, seconds, passed, figures }) => [
        specName(name),
        { commit, seconds: Math.round(seconds), passed, figures },
      ]),
  );
  writeAtomically(FILE, `${JSON.stringify({ version: FORMAT, ...origin, date, runs }, null, 2)}\n`);
}
