// @ts-check
// The CPU seconds that each part of CI takes, from spec/durations.json. `npm test -- ci record` writes that file.
// Specs on real hosts are left out, because the CPU time of a lab's hosts is not measured.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { join } from 'node:path';
import { needsHosts, root } from './files.mjs';

/** @import { Result } from './results.mjs' */

const FILE = join(root, 'spec/durations.json');
const VERSION = 2;
/** Faster parts are not stored, and count as taking this long. */
const MIN_SECONDS = 2;
/** A part is much slower if it exceeds its expected time by both the factor and the seconds. */
const SLOWER = { factor: 1.5, seconds: 15 };

/** @returns {Readonly<Record<string, number>>} seconds by the name of a result */
export function readDurations() {
  if (!existsSync(FILE)) return {};
  const { version, parts } = JSON.parse(readFileSync(FILE, 'utf8'));
  return version === VERSION ? parts : {};
}

/** @param {readonly Result[]} results */
export function writeDurations(results) {
  const parts = results
    .filter(({ name, cpuSeconds }) => !needsHosts(name) && cpuSeconds >= MIN_SECONDS)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, cpuSeconds: seconds }) => [name, Math.round(seconds)]);
  const machine = `${availableParallelism()} cores of ${cpus()[0]?.model}`;
  const content = { version: VERSION, machine, parts: Object.fromEntries(parts) };
  writeFileSync(FILE, `${JSON.stringify(content, null, 2)}\n`);
}

/**
 * Describes the parts that have become much slower. The median ratio of all parts accounts for the speed of this machine.
 * @param {readonly Result[]} results
 * @param {Readonly<Record<string, number>>} durations
 * @returns {string[]}
 */
export function slowerParts(results, durations) {
  const ratios = results.flatMap(({ name, cpuSeconds: seconds }) =>
    durations[name] ? [seconds / durations[name]] : [],
  );
  const median = ratios.sort((a, b) => a - b)[Math.floor(ratios.length / 2)];
  if (median === undefined) return [];
  return results.flatMap(({ name, cpuSeconds: seconds }) => {
    const expected = (durations[name] ?? MIN_SECONDS) * median;
    return !needsHosts(name) && seconds > expected * SLOWER.factor && seconds > expected + SLOWER.seconds
      ? [
          `${name}: ${Math.round(seconds)} s of CPU, but spec/durations.json predicts ${Math.round(expected)} s`,
        ]
      : [];
  });
}
