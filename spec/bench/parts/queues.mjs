// @ts-check
import { baselineName } from '../baseline.mjs';
import { baselineCluster, timesWithPhases, tsPlayCluster } from '../clusters.mjs';
import { root } from '../lab.mjs';
import { ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';
import { entityArguments } from './size.mjs';

/** @typedef {import('../clusters.mjs').Bench} Bench */

/** Builds the cluster with 2,000 queues, unless its lab has it. All versions share this lab. @param {Bench} bench */
export async function queueCluster(bench, clone = root) {
  return tsPlayCluster(bench, bench.queueLab, clone, await entityArguments(bench.temp));
}

/** The job on converged hosts with 2,000 queues, against the job without queues. @param {Bench} bench */
export async function queues(bench) {
  const rerunsOf = async (/** @type {Awaited<ReturnType<typeof baselineCluster>>} */ cluster) => {
    const runs = [];
    while (cluster && runs.length < bench.rounds) runs.push(await cluster.rerun());
    return runs;
  };
  const earlier = bench.baseline ? await rerunsOf(await queueCluster(bench, bench.baseline)) : [];
  const own = await rerunsOf(await queueCluster(bench));
  // Idle mirrored queues take CPU time from all later measurements.
  await bench.queueLab.down();
  const what = 'Converged rerun with 2,000 queues';
  const first = queueRow(what, own, await rerunsOf(await tsPlayCluster(bench)), 2);
  if (bench.baseline === undefined) return [first];
  const empty = await rerunsOf(await baselineCluster(bench));
  return [first, queueRow(`${what}, with ${baselineName()}`, earlier, empty, Number.POSITIVE_INFINITY)];
}

/** @param {string} what @param {import('../clusters.mjs').Rerun[]} full @param {{ ms: number }[]} empty @param {number} target */
function queueRow(what, full, empty, target) {
  const [fullMs, emptyMs] = [full, empty].map((runs) => runs.map(({ ms }) => ms));
  return row({
    what,
    measured: timesWithPhases(full),
    against: `without queues, users and virtual hosts: ${times(emptyMs)}`,
    figure: ratio(fullMs, emptyMs),
    bound: 'most',
    target,
    unit: '×',
  });
}
