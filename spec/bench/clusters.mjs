// @ts-check
// Converged clusters. Each tool and each version has its own lab, because they create different states.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Ansible } from './ansible.mjs';
import { root } from './lab.mjs';
import { median } from './measure.mjs';
import { assertComplete } from './standing.mjs';
import { time, times } from './table.mjs';

/**
 * @typedef {import('./lab.mjs').Lab} Lab
 * @typedef {{ initLab: Lab, initBaselineLab: Lab,
 *   initPeerLab: Lab, baseline?: string, temp: string, rounds: number, peers: import('./peers.mjs').Peers, say: (text: string) => void }} Bench
 * @typedef {{ ms: number, cpuMs: number, roundTrips: number, phases: Record<string, number> }} Rerun
 */

export const PHASES = ['--import', pathToFileURL(join(root, 'spec/bench/phases.mjs')).href];

/** The round trips of the busiest host. @param {{ hosts: Record<string, { roundTrips: number }> }} recap */
const roundTripsOf = ({ hosts }) => Math.max(...Object.values(hosts).map(({ roundTrips }) => roundTrips));

/** Reads the output of a run with `--output json`. @param {string} playbook @param {{ ms: number, stdout: string, stderr: string }} result */
export function parsePlayed(playbook, { ms, stdout, stderr }) {
  if (!/\n\{"type":"recap".*\}\n$/.test(stdout))
    throw new Error(`${playbook} ended without a recap:\n${stdout.slice(-4000)}\n${stderr}`);
  /** @type {{ hosts: Record<string, { changed: number, roundTrips: number }> }} */
  const recap = JSON.parse(stdout.slice(stdout.trimEnd().lastIndexOf('\n')));
  const changed = Object.values(recap.hosts).reduce((total, host) => total + host.changed, 0);
  return { ms, changed, recap, stderr };
}

/** The figures of a run with `PHASES`, which must change nothing. @param {ReturnType<typeof parsePlayed>} played @param {Lab} lab @returns {Rerun} */
export function rerunOf({ ms, changed, recap, stderr }, lab) {
  if (changed > 0) throw new Error(`ts-play changed ${changed} things in the converged lab ${lab.name}`);
  return { ms, roundTrips: roundTripsOf(recap), ...JSON.parse(stderr.slice(stderr.lastIndexOf('\n'))) };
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
  const play = (env = {}) => ansible.play({ env });
  await lab.setUpOnce(async () => {
    say(`building the cluster in lab ${lab.name}`);
    await play();
    await assertComplete(lab);
    return {};
  });
  await ansible.play({ playbook: 'warm-up.yml' });
  return { play, forget: () => ansible.forget() };
}
