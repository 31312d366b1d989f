// @ts-check
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Ansible } from '../ansible.mjs';
import { isBaseline, paired } from '../baseline.mjs';
import { alternate, ratio } from '../measure.mjs';
import { MITOGEN } from '../peers.mjs';
import { row, times } from '../table.mjs';
import { HOST, nearAndFar, TARGET } from './route.mjs';

/** On a distant host the peers run only this share of the tasks, because all would take minutes. */
const SHARE = 0.1;

/** Tasks that each write a new file. @param {import('./route.mjs').Bench} bench */
export async function fileTasks(bench, count = 200) {
  const files = Array.from({ length: count }, (_, n) => ({
    path: `${TARGET}/${n}.conf`,
    content: `port=${n}\n`,
  }));
  const playbook = join(bench.temp, 'files.ts');
  await writeFile(
    playbook,
    `import { definePlaybook, file } from 'ts-play';
export default definePlaybook({ plays: [{ name: 'files', hosts: 'all', tasks: ${JSON.stringify(files)}.map((each) => file(each)) }] });`,
  );
  const ansible = new Ansible(bench.bareLab, bench.temp);
  return nearAndFar(bench, async (route) => {
    /** @param {object} env @param {number} some */
    const play = async (env, some) => {
      const tasks = files.slice(0, some).map(({ path, content }) => ({ copy: { dest: path, content } }));
      await writeFile(`${playbook}.yml`, JSON.stringify([{ hosts: 'all', gather_facts: false, tasks }]));
      await route.clear();
      const { ms, stdout } = await route.run(['ansible-playbook', '-i', route.inventory, `${playbook}.yml`], {
        ...ansible.env,
        ...env,
      });
      await ansible.forget();
      if (!stdout.includes(`changed=${some} `)) throw new Error(`Ansible did not change ${HOST}:\n${stdout}`);
      return ms;
    };
    const some = route.delay === 0 ? count : count * SHARE;
    const peer = async (env = {}) => {
      if (some === count) return play(env, count);
      const first = await play(env, 1);
      return first + (((await play(env, some)) - first) * (count - 1)) / (some - 1);
    };
    let trips = 0;
    const ours = async () => {
      await route.clear();
      const { ms, roundTrips } = await route.change([playbook], count);
      if (!isBaseline()) trips = roundTrips;
      return ms;
    };
    await route.tsPlay([playbook, '--syntax-check']);
    const what = `${count} \`file\` tasks that all change, ${route.delay} ms latency`;
    const took = await alternate(
      { ours: paired(what, ours), Ansible: peer, Mitogen: () => peer(MITOGEN) },
      bench.rounds,
    );
    return Object.entries({ Ansible: 20, Mitogen: 1 }).map(([name, target]) =>
      row({
        what,
        measured: `${times(took.ours)}; round trips: ${trips}`,
        against: `${bench.peers[name]}${some === count ? '' : `, extrapolated from ${some} tasks`}: ${times(took[name])}`,
        figure: ratio(took[name], took.ours),
        bound: 'least',
        target,
        unit: '× faster',
      }),
    );
  });
}
