// @ts-check
// `--baseline`: another version of ts-play runs in the same rounds as this version.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { withClone } from './lab.mjs';
import { ratio } from './measure.mjs';
import { row, times } from './table.mjs';

/** @type {{ clone: string, version: string, cache: string } | undefined} */
let baseline;
let isRunning = false;
/** @type {{ what: string, own: number[], earlier: number[], target: number }[]} */
const pairs = [];

/** @param {string} clone @param {string} temp */
export function setBaseline(clone, temp) {
  if (!existsSync(join(clone, 'lib/bin.mjs')))
    throw new Error(`--baseline takes a checkout of ts-play, but ${clone} has no lib/bin.mjs`);
  const { version } = JSON.parse(readFileSync(join(clone, 'package.json'), 'utf8'));
  baseline = { clone, version, cache: join(temp, 'baseline-cache') };
}

/** The baseline's package version. */
export function baselineName() {
  return baseline?.version ?? '';
}

/** Whether the baseline is running now. A part must not mix its other figures, such as round trips, with this version's. */
export function isBaseline() {
  return isRunning;
}

/** The cache for the running version. The versions share none, because they would replace each other's entries. @param {string} own */
export function cacheOr(own) {
  return isRunning && baseline ? baseline.cache : own;
}

/**
 * Makes a contestant also run with the baseline, on the same hosts. The versions take turns to go first.
 * @param {string} what
 * @param {() => Promise<number>} run must read `root` at each call
 * @param {{ needsWarmUp?: boolean, target?: number }} options whether an unmeasured run fills the baseline's caches first, and
 * the share of the baseline's time that this version may take
 * @returns {() => Promise<number>} the contestant, which returns the milliseconds of this version
 */
export function paired(what, run, { needsWarmUp = true, target = 1 } = {}) {
  if (baseline === undefined) return run;
  const { clone, cache } = baseline;
  const runBaseline = () => {
    const { env } = process;
    process.env = { ...env, TS_PLAY_CACHE: cache };
    isRunning = true;
    return withClone(clone, run).finally(() => {
      process.env = env;
      isRunning = false;
    });
  };
  /** @type {(typeof pairs)[number]} */
  const pair = { what, own: [], earlier: [], target };
  pairs.push(pair);
  return async () => {
    const round = pair.own.length;
    if (round === 0 && needsWarmUp) await runBaseline();
    if (round % 2 === 1) pair.earlier.push(await runBaseline());
    const ms = await run();
    pair.own.push(ms);
    if (round % 2 === 0) pair.earlier.push(await runBaseline());
    return ms;
  };
}

/** The rows of the `paired` contestants since the last call. */
export function takeBaselineRows() {
  return pairs.splice(0).map(({ what, own, earlier, target }) => baselineRow(what, own, earlier, target));
}

/** This version must not be slower than the baseline. @param {string} what @param {number[]} own @param {number[]} earlier */
export function baselineRow(what, own, earlier, target = 1) {
  return row({
    what: `${what}, compared with ${baselineName()}`,
    measured: times(own),
    against: `${baselineName()}: ${times(earlier)}`,
    figure: ratio(own, earlier),
    bound: 'most',
    target,
    unit: '× the time',
  });
}
