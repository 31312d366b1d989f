// @ts-check
import { join } from 'node:path';
import { root } from '../lab.mjs';
import { ratio } from '../measure.mjs';
import { FORKS, HOSTS, manyHostsProject } from '../parts/many-hosts.mjs';
import { row, times } from '../table.mjs';
import { installServer } from './fleet.mjs';

/**
 * The run of the part `many-hosts`, locally and through two workers.
 * @param {{ lab: import('../lab.mjs').Lab, temp: string, rounds: number }} given
 */
export async function fleetOverSsh({ lab, temp, rounds }) {
  const { playbook, many } = await manyHostsProject(lab, temp);
  // The script runs in the lab's network, from which the server cannot be downloaded.
  await installServer();
  const script = join(root, 'spec/bench/fleet/over-ssh.mjs');
  const { stdout } = await lab.enter([
    process.execPath,
    script,
    playbook,
    many,
    String(FORKS),
    String(rounds),
  ]);
  await lab.down();
  const { local, workers } = JSON.parse(stdout);
  return [
    row({
      what: `20 converged tasks on ${HOSTS} hosts, through Temporal and two workers`,
      measured: times(workers),
      against: `a local run: ${times(local)}`,
      figure: ratio(workers, local),
      bound: 'most',
      target: 1.3,
      unit: '×',
    }),
  ];
}
