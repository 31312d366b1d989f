// @ts-check
import { mkdir, mkdtemp, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { isBaseline, paired } from '../baseline.mjs';
import { names, root, tsPlay } from '../lab.mjs';
import { row, time, times } from '../table.mjs';

const WHAT = "The README's first run, with packages on empty hosts";
const INIT = `--template rabbitmq --install package --brokers ${names} --proxies ${names.slice(0, 2)} --vip 192.0.2.200/24 --user ops --no-host-keys`;
const COUNT_BOOTS = "journalctl -u rabbitmq-server | grep -c ': Starting '";

/**
 * Each version runs the project that its own `init` writes.
 * @param {{ emptyLab: import('../lab.mjs').Lab, temp: string, rounds: number, say: (text: string) => void }} bench
 */
export async function firstRunPackages({ emptyLab: lab, temp, rounds, say }) {
  let boots = 0;
  const build = async () => {
    const cwd = await mkdtemp(join(temp, 'project-'));
    await tsPlay(['init', cwd, ...INIT.split(' ')]);
    await mkdir(join(cwd, 'node_modules'));
    await symlink(root, join(cwd, 'node_modules/ts-play'));
    await lab.fresh();
    const inLab = ['-e', 'ansible_connection=lab', '-e', `lab_name=${lab.name}`];
    await tsPlay(['site.ts', ...inLab, '--check'], { cwd });
    const { ms } = await tsPlay(['site.ts', ...inLab], { cwd });
    // It fails unless the cluster is complete and healthy.
    await tsPlay(['status.ts', ...inLab], { cwd });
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
