// @ts-check
// Converged clusters. Each tool and each version has its own lab, because they create different states.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Ansible } from './ansible.mjs';
import { root } from './lab.mjs';
import { median } from './measure.mjs';
import { play } from './site.mjs';
import { assertComplete } from './standing.mjs';
import { time, times } from './table.mjs';

/**
 * @typedef {import('./lab.mjs').Lab} Lab
 * @typedef {{ lab: Lab, peerLab: Lab, baselineLab: Lab, queueLab: Lab, initLab: Lab, initBaselineLab: Lab,
 *   initPeerLab: Lab, baseline?: string, temp: string, rounds: number, peers: import('./peers.mjs').Peers, say: (text: string) => void }} Bench
 * @typedef {{ ms: number, cpuMs: number, roundTrips: number, phases: Record<string, number> }} Rerun
 */

export const PHASES = ['--import', pathToFileURL(join(root, 'spec/bench/phases.mjs')).href];

/** The round trips of the busiest host. @param {{ hosts: Record<string, { roundTrips: number }> }} recap */
const roundTripsOf = ({ hosts }) => Math.max(...Object.values(hosts).map(({ roundTrips }) => roundTrips));

/** Builds the cluster with a clone of ts-play, unless the lab has it. @param {Bench} bench */
export async function tsPlayCluster(
  bench,
  lab = bench.lab,
  clone = root,
  args = /** @type {string[]} */ ([]),
) {
  const cache = process.env['TS_PLAY_CACHE'] ?? join(bench.temp, 'cache');
  const site = () => play(lab, cache, 'playbooks/site.ts', args, { clone, nodeOptions: PHASES });
  await lab.setUpOnce(async () => {
    bench.say(`building the cluster in lab ${lab.name}`);
    await site();
    await assertComplete(lab);
    return {};
  });
  // Fills the caches, and applies what has changed in the clone since the set-up.
  await site();
  return { rerun: async () => rerunOf(await site(), lab) };
}

/** The figures of a run with `PHASES`, which must change nothing. @param {Awaited<ReturnType<typeof play>>} played @param {Lab} lab @returns {Rerun} */
export function rerunOf({ ms, changed, recap, stderr }, lab) {
  if (changed > 0) throw new Error(`ts-play changed ${changed} things in the converged lab ${lab.name}`);
  return { ms, roundTrips: roundTripsOf(recap), ...JSON.parse(stderr.slice(stderr.lastIndexOf('\n'))) };
}

/** The same with the clone of `--baseline`, if there is one. @param {Bench} bench */
export async function baselineCluster(bench) {
  return bench.baseline === undefined ? undefined : tsPlayCluster(bench, bench.baselineLab, bench.baseline);
}

/** The times of these runs, and the median of each phase. @param {Rerun[]} runs */
export function timesWithPhases(runs) {
  const phases = Object.keys(runs[0]?.phases ?? {}).map(
    (name) => `${name} ${time(median(runs.map((run) => run.phases[name])))}`,
  );
  return `${times(runs.map(({ ms }) => ms))}: ${phases.join('; ')}`;
}

/** Builds the cluster of `init` with Ansible, unless the lab has it. @param {Bench} bench */
export async function ansibleCluster({ initPeerLab: lab, temp, say }) {
  const ansible = new Ansible(lab, temp);
  const play = (env = {}) => ansible.play({ vars: { from_packages: true }, env });
  await lab.setUpOnce(async () => {
    say(`building the cluster in lab ${lab.name}`);
    await play();
    await assertComplete(lab, '');
    return {};
  });
  await ansible.play({ playbook: 'warm-up.yml' });
  return { play, forget: () => ansible.forget() };
}
