// @ts-check
import { baselineName, baselineRow } from '../baseline.mjs';
import { ansibleCluster, timesWithPhases } from '../clusters.mjs';
import { prepareFloor } from '../floor.mjs';
import { initClusters } from '../init-cluster.mjs';
import { alternate, median, ratio } from '../measure.mjs';
import { MITOGEN } from '../peers.mjs';
import { row, times } from '../table.mjs';

/**
 * @typedef {import('../clusters.mjs').Bench} Bench
 * @typedef {import('../clusters.mjs').Rerun} Rerun
 */

export const rounds = 3;

/** @param {Rerun[]} runs @param {'ms' | 'cpuMs' | 'roundTrips'} key */
const valuesOf = (runs, key) => runs.map((run) => run[key]);

/** The job on the cluster of `init`, against its probes in one script and against the baseline. @param {Bench} bench */
export async function againstFloor(bench) {
  const { current, baseline } = await initClusters(bench);
  const floor = await prepareFloor(current.lab, bench.temp);
  await floor();
  /** @type {{ own: Rerun[], earlier: Rerun[] }} */
  const { own, earlier } = { own: [], earlier: [] };
  /** @param {() => Promise<Rerun>} rerun @param {Rerun[]} runs */
  const logged = (rerun, runs) => async () => {
    const run = await rerun();
    runs.push(run);
    return run.ms;
  };
  const { floor: floorMs = [] } = await alternate(
    { floor, own: logged(current.rerun, own), ...(baseline && { earlier: logged(baseline.rerun, earlier) }) },
    bench.rounds,
  );
  const what = 'Rerun on the cluster of `init`, 0 ms latency';
  const first = floorRow(what, own, floorMs, 1.8);
  if (baseline === undefined) return [first];
  const name = baselineName();
  const rows = [first, floorRow(`${what}, with ${name}`, earlier, floorMs, Number.POSITIVE_INFINITY)];
  return [...rows, cpuRow(own, earlier, name), tripsRow(own, earlier, name)];
}

/** @param {string} what @param {Rerun[]} runs @param {number[]} floorMs @param {number} target */
function floorRow(what, runs, floorMs, target) {
  return row({
    what,
    measured: timesWithPhases(runs),
    against: `the floor, three parallel \`ssh HOST sh -s\`: ${times(floorMs)}`,
    figure: ratio(valuesOf(runs, 'ms'), floorMs),
    bound: 'most',
    target,
    unit: '× the floor',
  });
}

/** @param {Rerun[]} own @param {Rerun[]} earlier @param {string} name */
function cpuRow(own, earlier, name) {
  return row({
    what: 'Rerun on the cluster of `init`: CPU time of the controller',
    measured: times(valuesOf(own, 'cpuMs')),
    against: `${name}: ${times(valuesOf(earlier, 'cpuMs'))}`,
    figure: ratio(valuesOf(own, 'cpuMs'), valuesOf(earlier, 'cpuMs')),
    bound: 'most',
    target: 1,
    unit: '×',
  });
}

/** @param {Rerun[]} own @param {Rerun[]} earlier @param {string} name */
function tripsRow(own, earlier, name) {
  const figure = median(valuesOf(own, 'roundTrips'));
  return row({
    what: 'Rerun on the cluster of `init`: round trips of the busiest host',
    measured: String(figure),
    against: `${name}: ${median(valuesOf(earlier, 'roundTrips'))}`,
    figure,
    bound: 'most',
    target: 2,
    unit: ' round trips',
  });
}

/** The job on the cluster of `init`, against Ansible with and without Mitogen. @param {Bench} bench */
export async function converged(bench) {
  const { current, baseline } = await initClusters(bench);
  const ansible = await ansibleCluster(bench);
  const peer = async (env = {}) => {
    const { ms, changed } = await ansible.play(env);
    if (changed > 0) throw new Error(`Ansible changed ${changed} things on converged hosts`);
    return ms;
  };
  const took = await alternate(
    {
      Ansible: peer,
      own: async () => (await current.rerun()).ms,
      Mitogen: () => peer(MITOGEN),
      ...(baseline && { earlier: async () => (await baseline.rerun()).ms }),
    },
    bench.rounds,
  );
  await ansible.forget();
  /** @param {string} name @param {number} target */
  const against = (name, target) =>
    row({
      what: `Rerun on the cluster of \`init\` against ${name}`,
      measured: times(took.own),
      against: `${bench.peers[name]}: ${times(took[name])}`,
      figure: ratio(took[name], took.own),
      bound: 'least',
      target,
      unit: '× faster',
    });
  const rows = [against('Ansible', 30), against('Mitogen', 1)];
  return baseline ? [...rows, baselineRow('Converged rerun', took.own ?? [], took.earlier ?? [])] : rows;
}
