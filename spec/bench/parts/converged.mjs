import { join } from 'node:path';
import { Ansible } from '../ansible.mjs';
import { prepareFloor } from '../floor.mjs';
import { alternate, ratio } from '../measure.mjs';
import { play } from '../site.mjs';
import { assertComplete } from '../standing.mjs';
import { row, times } from '../table.mjs';

export const rounds = 3;
/** Rounds of the comparison with the floor. Each takes a second. */
const FLOOR_ROUNDS = 9;

/**
 * The job on converged hosts. Each tool has its own lab, because the two tools create different states. The floor is
 * measured before the second lab is started, because its brokers need CPU time too.
 */
export async function converged({ lab, peerLab, temp, rounds: count, say }) {
  const cache = join(temp, 'cache');
  const ansible = new Ansible(peerLab, temp);
  await lab.up();
  say('converged rerun: ts-play sets up its lab');
  await play(lab, cache);
  await assertComplete(lab);
  const floor = await prepareFloor(lab, temp);
  const unchanged = (what, run) => async () => {
    const { ms, changed } = await run();
    if (changed > 0) throw new Error(`${what} changed ${changed} things on converged hosts`);
    return ms;
  };
  const rerun = unchanged('ts-play', () => play(lab, cache));
  // The first run of each tool fills its caches.
  await rerun();
  await floor();
  const floorRounds = await alternate({ floor, tsPlay: rerun }, FLOOR_ROUNDS);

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
      measured,
      against: `Ansible: ${times(measurements.ansible)}`,
      figure: ratio(measurements.ansible, measurements.tsPlay),
      bound: 'least',
      target: 25,
      unit: '× faster',
    }),
    row({
      what: 'Converged rerun against the floor',
      measured: times(floorRounds.tsPlay),
      against: `three parallel \`ssh HOST sh -s\`: ${times(floorRounds.floor)}`,
      figure: ratio(floorRounds.tsPlay, floorRounds.floor),
      bound: 'most',
      target: 2,
      rounds: FLOOR_ROUNDS,
      unit: '× the floor',
    }),
  ];
}
