// @ts-check
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Removes the bundle from V8's coverage files. A playbook that a spec loads may import it. c8 excludes files only after it has
 * applied their source maps, and the bundle's coarse map would add covered lines and uncovered branches to the sources.
 * @param {string} directory
 */
export function removeBundleCoverage(directory) {
  for (const name of readdirSync(directory)) {
    const file = join(directory, name);
    /** @type {{ result: { url: string }[] }} */
    const coverage = JSON.parse(readFileSync(file, 'utf8'));
    const result = coverage.result.filter(({ url }) => !url.includes('/dist/bundle/'));
    writeFileSync(file, JSON.stringify({ ...coverage, result }));
  }
}
