// @ts-check
// Each task type beside a handwritten script. TS_PLAY_BENCH_TYPES=user,cron selects cases.
import assert from 'node:assert/strict';
import { baselineName } from '../baseline.mjs';
import { ensurePackage } from '../execute.mjs';
import { median } from '../measure.mjs';
import { row, time } from '../table.mjs';
import { cases } from './cases.mjs';
import { Trials } from './trial.mjs';

/** @import { Cost, Trial } from './trial.mjs' */
/** @typedef {{ size: number, own: Trial, script: Trial, baseline?: Trial | undefined }} Result */
/** @typedef {{ typesLab: import('../lab.mjs').Lab, temp: string, rounds: number, baseline?: string, say(text: string): void }} Bench */

const GOALS = { ratio: 3, roundTrips: 5, growth: 12 };

/** @param {Bench} bench */
export async function taskTypes(bench) {
  const { typesLab: lab, temp, baseline, say } = bench;
  const chosen = process.env['TS_PLAY_BENCH_TYPES']?.split(',') ?? Object.keys(cases);
  for (const name of chosen) caseNamed(name);
  await Promise.all([ensurePackage('rsync'), lab.up()]);
  const trials = new Trials(lab, temp);
  await using _connection = await trials.connect();
  // Fills the caches of each version.
  const file = caseNamed('file');
  await trials.prepare(file, 1);
  for (const clone of new Set([undefined, baseline]))
    await trials.measure(file, 1, trials.tsPlay('file', 1, clone));
  const measured = [];
  const failed = [];
  for (const [name, each] of Object.entries(cases).filter(([name]) => chosen.includes(name))) {
    try {
      const { sizes = [5, 50] } = each;
      const results = [];
      for (const size of sizes) results.push(await compare(trials, name, size, size === sizes.at(-1), bench));
      const summary = summarize(name, results);
      say(summary.cells.join(' | '));
      measured.push(summary);
    } catch (error) {
      failed.push(name);
      say(`${name} failed: ${Error.isError(error) ? error.message : error}`);
    }
  }
  measured.sort((a, b) => b.ratio - a.ratio);
  const head = [
    'case',
    'size',
    'round trips',
    'processes',
    'script',
    'first run',
    'script',
    'ratio',
    'growth',
  ];
  head.push(
    'rerun: round trips, processes, time',
    'script',
    ...(baseline ? [`${baselineName()}: first run; rerun`] : []),
    'misses',
  );
  process.stdout.write(`${aligned([head, ...measured.map(({ cells }) => cells)])}\n`);
  /** @param {string} what @param {string[]} names */
  const count = (what, names) =>
    row({
      what,
      measured: names.join(', ') || 'none',
      against: '',
      figure: names.length,
      bound: 'most',
      target: 0,
      unit: '',
    });
  return [
    ...measured.map((each) => each.row),
    count(
      'Task types that miss a goal',
      measured.flatMap(({ name, misses }) => (misses.length > 0 ? [name] : [])),
    ),
    count('Task types whose case failed', failed),
  ];
}

/** @param {string} name */
function caseNamed(name) {
  return cases[name] ?? assert.fail(`there is no case "${name}": choose from ${Object.keys(cases)}`);
}

/**
 * Measures one size, and checks that all reach the same state. The baseline runs only the larger size, and may fail.
 * @param {Trials} trials @param {string} name @param {number} size @param {boolean} isLargest @param {Bench} bench
 * @returns {Promise<Result>}
 */
async function compare(trials, name, size, isLargest, { rounds, baseline, say }) {
  const each = caseNamed(name);
  await trials.prepare(each, size);
  /** @type {Record<'own' | 'script' | 'baseline', Trial[]>} */
  const all = { own: [], script: [], baseline: [] };
  for (let round = 0; round < rounds; round += 1) {
    const script = await trials.measure(each, size, trials.script(each, size));
    /** @param {string} [clone] */
    const measure = async (clone) => {
      const trial = await trials.measure(each, size, trials.tsPlay(name, size, clone));
      if (trial.state === script.state) return trial;
      throw new Error(
        `the states differ\nts-play:\n${trial.state.slice(0, 1000)}\nscript:\n${script.state.slice(0, 1000)}`,
      );
    };
    all.script.push(script);
    all.own.push(await measure());
    if (baseline && isLargest)
      await measure(baseline).then(
        (trial) => all.baseline.push(trial),
        (error) => say(`${name} failed with ${baselineName()}: ${error.message}`),
      );
  }
  return {
    size,
    own: typical(all.own),
    script: typical(all.script),
    baseline: all.baseline[0] && typical(all.baseline),
  };
}

/** The median of each figure. @param {Trial[]} trials @returns {Trial} */
function typical(trials) {
  /** @param {'first' | 'rerun'} run */
  const cost = (run) => {
    /** @param {keyof Cost} key */
    const of = (key) => median(trials.map((trial) => trial[run][key]));
    return { ms: of('ms'), processes: of('processes'), roundTrips: of('roundTrips') };
  };
  return { first: cost('first'), rerun: cost('rerun'), state: '' };
}

/** @param {string} name @param {Result[]} results from the smallest size to the largest */
function summarize(name, results) {
  const [small, large] = [results[0], results.at(-1)];
  assert.ok(small && large);
  const { own, script, baseline, size } = large;
  const figures = {
    ratio: own.first.ms / script.first.ms,
    roundTrips: own.first.roundTrips,
    growth: Math.max(own.first.ms / small.own.first.ms, own.first.processes / small.own.first.processes),
  };
  const misses = /** @type {const} */ (['ratio', 'roundTrips', 'growth']).filter(
    (key) => figures[key] > GOALS[key],
  );
  /** @param {(result: Result) => unknown} cell */
  const bySize = (cell) => results.map(cell).join('→');
  /** @param {Cost} cost */
  const whole = ({ roundTrips, processes, ms }) => `${roundTrips}, ${processes}, ${time(ms)}`;
  const cells = [
    name,
    bySize((each) => each.size),
    bySize((each) => each.own.first.roundTrips),
    bySize((each) => each.own.first.processes),
    bySize((each) => each.script.first.processes),
    bySize((each) => time(each.own.first.ms)),
    bySize((each) => time(each.script.first.ms)),
    bySize((each) => (each.own.first.ms / each.script.first.ms).toFixed(1)),
    figures.growth.toFixed(1),
    bySize((each) => whole(each.own.rerun)),
    bySize((each) => time(each.script.rerun.ms)),
    ...(baselineName() ? [baseline ? `${whole(baseline.first)}; ${whole(baseline.rerun)}` : 'failed'] : []),
    misses.join(' '),
  ];
  const measured = `${time(own.first.ms)}; round trips: ${own.first.roundTrips}; processes: ${own.first.processes}`;
  const what = `First run of \`${name}\`, size ${size}`;
  const against = `a script: ${time(script.first.ms)}`;
  const { ratio } = figures;
  return {
    name,
    ratio,
    misses,
    cells,
    row: row({ what, measured, against, figure: ratio, bound: 'most', target: GOALS.ratio, unit: '×' }),
  };
}

/** @param {string[][]} rows */
function aligned(rows) {
  /** @param {number} at */
  const width = (at) => Math.max(...rows.map((cells) => cells[at]?.length ?? 0));
  return rows
    .map((cells) =>
      cells
        .map((cell, at) => cell.padEnd(width(at)))
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}
