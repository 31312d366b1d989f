// @ts-check
import { isBaseline, paired } from '../baseline.mjs';
import { initProject } from '../init-cluster.mjs';
import { names } from '../lab.mjs';
import { row, time, times } from '../table.mjs';

const WHAT = "The README's first run, with packages on empty hosts";
const COUNT_BOOTS = "journalctl -u rabbitmq-server | grep -c ': Starting '";

/**
 * Each version runs the project that its own `init` writes.
 * @param {{ emptyLab: import('../lab.mjs').Lab, rounds: number, say: (text: string) => void }} bench
 */
export async function firstRunPackages({ emptyLab: lab, rounds, say }) {
  let boots = 0;
  const build = async () => {
    await lab.fresh();
    const play = await initProject(lab);
    await play('site.ts', '--check');
    const { ms } = await play('site.ts');
    // It fails unless the cluster is complete and healthy.
    await play('status.ts');
    for (const host of isBaseline() ? [] : names)
      boots = Math.max(boots, Number((await lab.exec(host, COUNT_BOOTS)).stdout));
    say(`first run with packages: ${time(ms)}${isBaseline() ? ' (baseline)' : ''}`);
    return ms;
  };
  const run = paired(WHAT, build, { needsWarmUp: false });
  const took = [];
  for (let round = 0; round < rounds; round++) took.push(await run());
  await lab.down();
  return [
    { what: WHAT, measured: times(took), against: '', figure: times(took), met: true },
    row({
      what: `${WHAT}: boots of each broker`,
      measured: String(boots),
      against: 'limit: 1',
      figure: boots,
      bound: 'most',
      target: 1,
      unit: ' per broker',
    }),
  ];
}
