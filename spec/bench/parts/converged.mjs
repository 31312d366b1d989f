import { join } from 'node:path';
import { Ansible } from '../ansible.mjs';
import { prepareFloor } from '../floor.mjs';
import { alternate, ratio } from '../measure.mjs';
import { play } from '../site.mjs';
import { assertComplete } from '../standing.mjs';
import { row, times } from '../table.mjs';

export const rounds = 3;

const unchanged = (what, run) => async () => {
  const { ms, changed } = await run();
  if (changed > 0) throw new Error(`${what} changed ${changed} things on converged hosts`);
  return ms;
};

/** Builds the cluster if the lab has none. @returns a function that measures a rerun */
async function prepareRerun({ lab, temp, say }) {
  const cache = join(temp, 'cache');
  await lab.up();
  say('converged rerun: ts-play sets up its lab');
  await play(lab, cache);
  await assertComplete(lab);
  const rerun = unchanged('ts-play', () => play(lab, cache));
  // The first run of each tool fills its caches.
  await rerun();
  return rerun;
}

/** The job on converged hosts, against its probes in one script. */
export async function againstFloor(bench) {
  const tsPlay = await prepareRerun(bench);
  const floor = await prepareFloor(bench.lab, bench.temp);
  await floor();
  const measurements = await alternate({ floor, tsPlay }, bench.rounds);
  return [
    row({
      what: 'Converged rerun against the floor',
      measured: times(measurements.tsPlay),
      against: `three parallel \`ssh HOST sh -s\`: ${times(measurements.floor)}`,
      figure: ratio(measurements.tsPlay, measurements.floor),
      bound: 'most',
      target: 1.7,
      unit: '× the floor',
    }),
  ];
}

/** The job on converged hosts. Each tool has its own lab, because the two tools create different states. */
export async function converged(bench) {
  const { peerLab, temp, rounds: count, say } = bench;
  const ansible = new Ansible(peerLab, temp);
  const rerun = await prepareRerun(bench);
  await peerLab.up();
  say('converged rerun: Ansible sets up its lab');
  await ansible.play();
  await assertComplete(peerLab);
  const measurements = await alternate(
    {
      ansible: unchanged('Ansible', () => ansible.play()),
      tsPlay: rerun,
    },
    count,
  );
  await ansible.forget();
  await peerLab.down();
  const measured = times(measurements.tsPlay);
  return [
    row({
      what: 'Converged rerun against Ansible',
      repeats: 'measured',
      measured,
      against: `Ansible: ${times(measurements.ansible)}`,
      figure: ratio(measurements.ansible, measurements.tsPlay),
      bound: 'least',
      target: 25,
      unit: '× faster',
    }),
  ];
}
