// @ts-check
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Ansible } from '../ansible.mjs';
import { isBaseline, paired } from '../baseline.mjs';
import { alternate, ratio } from '../measure.mjs';
import { MITOGEN } from '../peers.mjs';
import { row, times } from '../table.mjs';
import { HOST, nearAndFar, TARGET } from './route.mjs';

/** @type {readonly (readonly [module: string, args: object])[]} */
const TASKS = [
  ['group', { name: 'bench' }],
  ['user', { name: 'bench', group: 'bench', create_home: false }],
  ...['one', 'two', 'three'].flatMap((name) => {
    const path = `${TARGET}/${name}/app.conf`;
    return /** @type {const} */ ([
      ['file', { path: `${TARGET}/${name}`, state: 'directory', owner: 'bench', mode: '0750' }],
      ['lineinfile', { path, line: 'port=80', regexp: '^port=', create: true }],
      ['blockinfile', { path, block: 'a=1\nb=2' }],
      ['file', { path: `${TARGET}/${name}.conf`, state: 'link', src: path }],
      ['replace', { path, regexp: '^debug=.*', replace: 'debug=0' }],
    ]);
  }),
  ['systemd', { name: 'systemd-journald', state: 'started' }],
  ['getent', { database: 'passwd', key: 'bench' }],
  ['stat', { path: `${TARGET}/one.conf` }],
];

/** The same modules of Ansible on a host that needs no change. @param {import('./route.mjs').Bench} bench */
export async function ansibleModules(bench) {
  const playbook = join(bench.temp, 'modules.ts');
  const calls = TASKS.map(([name, args]) => `ansibleModule('${name}', ${JSON.stringify(args)})`);
  await writeFile(
    playbook,
    `import { definePlaybook } from 'ts-play';
import { ansibleModule } from 'ts-play/ansible';
export default definePlaybook({ plays: [{ name: 'modules', hosts: 'all', tasks: [${calls.join(', ')}] }] });`,
  );
  const tasks = TASKS.map(([name, args]) => ({ [name]: args }));
  await writeFile(`${playbook}.yml`, JSON.stringify([{ hosts: 'all', gather_facts: false, tasks }]));
  const ansible = new Ansible(bench.bareLab, bench.temp);
  return nearAndFar(bench, async (route) => {
    const peer = async (env = {}) => {
      const argv = ['ansible-playbook', '-i', route.inventory, `${playbook}.yml`];
      const { ms, stdout } = await route.run(argv, { ...ansible.env, ...env });
      await ansible.forget();
      if (!new RegExp(`ok=${TASKS.length} +changed=0 `).test(stdout))
        throw new Error(`Ansible did not find ${HOST} converged:\n${stdout}`);
      return ms;
    };
    let trips = 0;
    const ours = async () => {
      const { ms, roundTrips } = await route.change([playbook], 0);
      if (!isBaseline()) trips = Math.max(trips, roundTrips);
      return ms;
    };
    await route.tsPlay([playbook]);
    const what = `${TASKS.length} converged \`ansibleModule\` tasks, ${route.delay} ms latency`;
    const took = await alternate(
      { ours: paired(what, ours), Ansible: peer, Mitogen: () => peer(MITOGEN) },
      bench.rounds,
    );
    const speeds = Object.entries({ Ansible: 5, Mitogen: 1 }).map(([name, target]) =>
      row({
        what,
        measured: times(took.ours),
        against: `${bench.peers[name]}: ${times(took[name])}`,
        figure: ratio(took[name], took.ours),
        bound: 'least',
        target,
        unit: '× faster',
      }),
    );
    const sent = { what: `${what}: commands sent to the host`, measured: String(trips), against: '' };
    const count = row({ ...sent, figure: trips, bound: 'most', target: 3, unit: ' round trips' });
    return route.delay === 0 ? speeds : [...speeds, count];
  });
}
