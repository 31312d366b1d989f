import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Ansible } from '../ansible.mjs';
import { isBaseline, paired } from '../baseline.mjs';
import { names, root } from '../lab.mjs';
import { alternate, median, ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';

export const rounds = 3;

const HOSTS = 500;
/** A network that is reserved for benchmarks (RFC 2544). */
const NETWORK = '198.18.0.0/22';
const addresses = Array.from({ length: HOSTS }, (_, i) => `198.18.${Math.floor(i / 250)}.${(i % 250) + 1}`);
const FORKS = 24;
const TASKS = 20;
const half = Array.from({ length: TASKS / 2 }, (_, index) => index);

const PLAYBOOK = `import { definePlaybook, directory, line } from 'ts-play';
const half = [${half.join(', ')}];
export default definePlaybook({
  plays: [{
    name: 'many',
    hosts: 'all',
    tasks: [
      ...half.map((i) => directory({ path: \`/run/many/\${i}\`, mode: '0755' })),
      ...half.map((i) => line({ path: '/run/many.conf', line: \`option-\${i}=on\`, create: true })),
    ],
  }],
});
`;
const ANSIBLE = `- hosts: all
  gather_facts: false
  tasks:
${half.map((i) => `  - ansible.builtin.file: {path: /run/many/${i}, state: directory, mode: '0755'}\n`).join('')}${half
  .map((i) => `  - ansible.builtin.lineinfile: {path: /run/many.conf, line: option-${i}=on, create: true}\n`)
  .join('')}`;
/** The same checks in a handwritten script. */
const SCRIPT = `${half.map((i) => `[ "$(stat -c %a /run/many/${i})" = 755 ] || exit 1`).join('\n')}
${half.map((i) => `grep -qFx option-${i}=on /run/many.conf || exit 1`).join('\n')}
`;

/** Gives the loopback interface of one host all addresses. @returns the configuration of SSH for them */
async function oneServer(lab) {
  const [host] = names;
  await lab.exec(
    host,
    `ip address replace ${NETWORK} dev lo
# By default, sshd refuses some logins when more than ten wait for it.
echo 'MaxStartups 100' >/etc/ssh/sshd_config.d/bench.conf && systemctl reload ssh`,
  );
  await lab.enter(['ip', 'route', 'replace', NETWORK, 'via', '192.0.2.11']);
  return (await readFile(lab.sshConfig, 'utf8')).replace(/^Host .*/, `Host *\n  HostKeyAlias ${host}`);
}

/** Boots the lab, and writes the playbook and the inventories of one and of all hosts. @returns their paths */
async function manyHostsProject(lab, temp, count = HOSTS) {
  await lab.up();
  const path = (name) => join(temp, name);
  const sshConfig = path('ssh_config');
  await writeFile(sshConfig, await oneServer(lab));
  const inventoryOf = async (name, hosts) => {
    const all = addresses
      .slice(0, hosts)
      .map((address, index) => [`host${index}`, { ansible_host: address }]);
    const vars = {
      ansible_user: 'root',
      ansible_ssh_common_args: `-F ${sshConfig}`,
      ansible_python_interpreter: '/usr/bin/python3',
    };
    await writeFile(path(name), JSON.stringify({ all: { hosts: Object.fromEntries(all), vars } }));
    return path(name);
  };
  const one = await inventoryOf('one.json', 1);
  const many = await inventoryOf('many.json', count);
  await writeFile(path('many.ts'), PLAYBOOK);
  return { playbook: path('many.ts'), one, many, sshConfig };
}

/** Twenty converged tasks on many hosts, which are addresses of one sshd. */
export async function manyHosts({ bareLab: lab, temp, rounds: count, say }) {
  const { one, many, sshConfig } = await manyHostsProject(lab, temp);
  const path = (name) => join(temp, name);
  await writeFile(path('many.sh'), SCRIPT);
  await writeFile(path('list'), `${addresses.join('\n')}\n`);

  const used = [];
  const play = async (inventory) => {
    const { ms, stdout } = await lab.enter([
      // Only this process: `lab enter` is a process of Node.js too.
      ...['env', `USAGE=${path('usage.json')}`, process.execPath],
      ...['--import', join(root, 'spec/bench/usage.mjs'), join(root, 'lib/bin.mjs')],
      ...[path('many.ts'), '-i', inventory, '-f', String(FORKS), '--output', 'json'],
    ]);
    if (!isBaseline()) used.push(JSON.parse(await readFile(path('usage.json'), 'utf8')));
    return { ms, changed: /"status":"changed"/.test(stdout) };
  };
  const converged = async (inventory) => {
    const { ms, changed } = await play(inventory);
    if (changed) throw new Error('ts-play changed something on converged hosts');
    return ms;
  };
  const logins = `xargs -a ${path('list')} -P ${FORKS} -I{} sh -c 'ssh -F ${sshConfig} {} sh -s <${path('many.sh')}'`;
  await play(one);

  say(`${HOSTS} hosts: OpenSSH`);
  used.length = 0;
  const what = `${TASKS} converged tasks on ${HOSTS} hosts`;
  const took = await alternate(
    {
      tsPlay: paired(what, () => converged(many)),
      ssh: async () => (await lab.enter(['sh', '-c', logins])).ms,
    },
    count,
  );
  const cpu = median(used.map(({ cpuMs }) => cpuMs)) / HOSTS;
  const memory = median(used.map(({ megabytes }) => megabytes));
  await play(one);
  const small = used.at(-1).megabytes;
  await lab.down();
  return [
    row({
      what,
      measured: times(took.tsPlay),
      against: `one script with the same checks over \`ssh\`, ${FORKS} hosts at a time: ${times(took.ssh)}`,
      figure: ratio(took.tsPlay, took.ssh),
      bound: 'most',
      target: 1.2,
      unit: '×',
    }),
    row({
      what: `${what}: controller CPU time per host`,
      measured: `${cpu.toFixed(1)} ms`,
      against: '',
      figure: cpu,
      bound: 'most',
      target: 25,
      unit: ' ms',
    }),
    row({
      what: `${what}: controller memory`,
      measured: `${Math.round(memory)} MB`,
      against: `1 host: ${Math.round(small)} MB`,
      figure: (memory - small) / (HOSTS - 1),
      bound: 'most',
      target: 0.3,
      unit: ' MB per additional host',
    }),
  ];
}

/** The same tasks against Ansible, on few hosts: for 500 it needs over 20 minutes in each round. */
export async function someHosts({ bareLab: lab, temp, rounds: count, peers }, hosts = 10) {
  const { playbook, one, many } = await manyHostsProject(lab, temp, hosts);
  await writeFile(`${playbook}.yml`, ANSIBLE);
  const { env } = new Ansible(lab, temp);
  const tsPlay = () => [process.execPath, join(root, 'lib/bin.mjs'), playbook, '--output', 'json'];
  const converged = async (argv, more = {}) => {
    const { ms, stdout } = await lab.enter([...argv, '-i', many], { env: more });
    if (/changed(?:=|":)[1-9]/.test(stdout))
      throw new Error(`${argv[0]} changed something on converged hosts`);
    return ms;
  };
  await lab.enter([...tsPlay(), '-i', one]);
  const what = `${TASKS} converged tasks on ${hosts} hosts`;
  const took = await alternate(
    {
      tsPlay: paired(what, () => converged(tsPlay())),
      ansible: () => converged(['ansible-playbook', `${playbook}.yml`], env),
    },
    count,
  );
  await lab.down();
  return [
    row({
      what,
      measured: times(took.tsPlay),
      against: `${peers.Ansible}: ${times(took.ansible)}`,
      figure: ratio(took.ansible, took.tsPlay),
      bound: 'least',
      target: 20,
      unit: '× faster',
    }),
  ];
}
