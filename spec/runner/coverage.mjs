// @ts-check
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Removes the build from V8's coverage files, because a program that a spec starts may import it. c8 excludes files only after it
 * has applied their source maps, and would count each function of the sources a second time.
 * @param {string} directory
 */
export function removeBuildCoverage(directory) {
  for (const name of readdirSync(directory)) {
    const file = join(directory, name);
    /** @type {{ result: { url: string }[] }} */
    const coverage = JSON.parse(readFileSync(file, 'utf8'));
    const result = coverage.result.filter(({ url }) => !url.includes('/dist/'));
    writeFileSync(file, JSON.stringify({ ...coverage, result }));
  }
}
