// Builds a cluster manually, with common mistakes, and adopts it: playbooks/adopt.ts, then
// playbooks/site.ts in check mode and in earnest. Both must change nothing. `node spec/hosts/by-hand.mjs --image trixie`
//   --image NAME  Debian release of the hosts: bullseye, bookworm, trixie, forky (bookworm)
//   --start HOW   how the brokers are started: hand, service (hand)
//   --front WHAT  HAProxy and Keepalived: source, packages, none (source)
//   --unusual A,B non-default broker settings: names, data, config (none); by-hand/unusual.sh explains them
//   --manage      then let site.ts manage HAProxy and Keepalived, with the variables that adopt.ts found
//   --name LAB    name of the lab, which must not exist yet (by-hand)
//   --keep        leave the lab up
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { prepareClone } from '../../lib/launch/setup.mjs';
import { execute } from '../bench/execute.mjs';
import { names, root, tsPlay } from '../bench/lab.mjs';

const { values } = parseArgs({
  options: {
    image: { type: 'string', default: 'bookworm' },
    start: { type: 'string', default: 'hand' },
    front: { type: 'string', default: 'source' },
    unusual: { type: 'string', default: '' },
    manage: { type: 'boolean', default: false },
    name: { type: 'string', default: 'by-hand' },
    keep: { type: 'boolean', default: false },
  },
});
const PROXIES = names.slice(0, 2);
const PASSWORD = 'ops-password';
const FRONTS = { source: 'proxy.sh', packages: 'packages.sh' };

const lab = (verb, ...args) => tsPlay(['lab', verb, '--name', values.name, ...args], { seconds: 900 });
const typed = (file) => readFile(join(root, 'spec', 'hosts', 'by-hand', file), 'utf8');
const on = async (host, script, env = []) =>
  (await lab('exec', host, '--', 'env', ...env, 'sh', '-c', script)).stdout.trim();

/** What must stay the same: the processes and their start times, the addresses and the files. */
const stateOf = (host) =>
  on(
    host,
    `ps -eo pid,lstart,comm | grep -E '(beam.smp|haproxy|keepalived)$' | sort
ip -o -4 addr show | sort
find /etc/rabbitmq /etc/hosts /etc/haproxy /etc/keepalived /var/lib/rabbitmq/.erlang.cookie /etc/systemd /usr/local/lib -type f -exec ls -l {} + 2>/dev/null | sort`,
  );

async function addProxies(folder) {
  const status = join(folder, 'status');
  await writeFile(status, await on('hadoop003', 'cat /var/lib/dpkg/status'));
  const debs = join(folder, 'debs');
  const fetch = join(root, 'spec', 'hosts', 'by-hand', 'fetch.sh');
  await execute('sh', [fetch, values.image, status, debs], { seconds: 300 });
  const ssh = `/var/lib/ts-play/labs/${values.name}/ssh_config`;
  for (const host of PROXIES) {
    await lab('enter', '--', 'scp', '-q', '-r', '-F', ssh, debs, `${host}:/tmp/`);
    await on(host, await typed(FRONTS[values.front]));
  }
}

async function adopted(folder) {
  const own = ['-e', 'ansible_connection=lab', '-e', `lab_name=${values.name}`];
  const { stdout } = await tsPlay(['playbooks/adopt.ts', '-i', names.join(), ...own]);
  console.log(stdout);
  const inventory = join(folder, 'inventory.yml');
  await writeFile(
    inventory,
    stdout.replace('rabbit_admin_password: ', `rabbit_admin_password: ${PASSWORD} `),
  );
  return inventory;
}

/** Runs an action while clients of the first broker publish. Returns what became of their connections. */
async function whilePublishing(folder, action) {
  const [password, working] = [join(folder, 'password'), join(folder, 'working')];
  await writeFile(password, PASSWORD);
  await writeFile(working, '');
  const script = join(root, 'spec/hosts/support/held-connections.ts');
  const client = [process.execPath, script, '192.0.2.11', '5672', '600', working, 'ops'];
  const fromFile = ['sh', '-c', 'file=$1; shift; exec "$@" <"$file"', 'sh', password, ...client];
  const [{ stdout }] = await Promise.all([
    lab('enter', '--', ...fromFile),
    action().finally(() => rm(working)),
  ]);
  return JSON.parse(stdout);
}

/** Runs site.ts in check mode and in earnest. Returns whether both changed nothing. */
async function changesNothing(inventory) {
  let unchanged = true;
  for (const check of [['--check'], []]) {
    const codes = [0, 1, 2, 3, 4];
    const site = ['playbooks/site.ts', '-i', inventory, ...check];
    const { code, stdout, stderr } = await tsPlay(site, { codes });
    const isUnchanged = code === 0 && /hosts, nothing (would change|changed)/.test(stdout);
    unchanged &&= isUnchanged;
    console.log(isUnchanged ? stdout.trimEnd().split('\n').at(-1) : `exit ${code}\n${stdout}${stderr}`);
  }
  return unchanged;
}

/** The ports that HAProxy listens on, and the virtual addresses. */
const entrances = (host) =>
  on(
    host,
    `ss -Hltnp | sed -n 's/^\\S* *\\S* *\\S* *\\S*:\\([0-9]*\\) .*"haproxy".*/port \\1/p' | sort -u
ip -o -4 addr show | sed -n 's/.* inet \\(192[.]0[.]2[.]2[0-9]*\\)[/ ].*/address \\1/p' | sort -u`,
  );

/** Replaces \`keep\`, and returns whether clients find the same ports and addresses, and whether a second run changes nothing. */
async function managed(inventory) {
  const before = await Promise.all(PROXIES.map(entrances));
  const text = await readFile(inventory, 'utf8');
  const mine = join(folder, 'managed.yml');
  await writeFile(mine, text.replaceAll(/^( +(haproxy|keepalived)_install:) keep/gm, '$1 package'));
  const secrets = { haproxy_stats_password: PASSWORD, keepalived_auth_pass: 'by-hand' };
  const adopt = {
    haproxy_adopt: ['/etc/haproxy/haproxy.cfg'],
    keepalived_adopt: ['/etc/keepalived/keepalived.conf'],
  };
  const site = ['playbooks/site.ts', '-i', mine, '-e', JSON.stringify(secrets)];
  const first = await tsPlay([...site, '-e', JSON.stringify(adopt)], { codes: [0, 1, 2, 3, 4] });
  console.log(first.stdout, first.stderr);
  const second = await tsPlay(site, { codes: [0, 1, 2, 3, 4] });
  console.log(second.stdout.trimEnd().split('\n').at(-1));
  const after = await Promise.all(PROXIES.map(entrances));
  console.log(`before:\n${before.join('\n')}\nafter:\n${after.join('\n')}`);
  const missing = before
    .join('\n')
    .split('\n')
    .filter((line) => !after.join('\n').split('\n').includes(line));
  return (
    first.code === 0 && second.code === 0 && /nothing changed/.test(second.stdout) && missing.length === 0
  );
}

await prepareClone({ specs: true });
const folder = await mkdtemp(join(tmpdir(), 'ts-play-by-hand-'));
let failed = false;
try {
  await lab('up', '--image', values.image, '--profile', 'inventory/lab.profile.yml');
  await Promise.all(names.map((host) => on(host, 'timeout 300 systemctl is-system-running --wait || :')));
  const cookie = await on(names[0], 'cat /var/lib/rabbitmq/.erlang.cookie');
  const { unusual, start } = values;
  if (unusual !== '') {
    const script = await typed('unusual.sh');
    await Promise.all(names.map((host) => on(host, script, [`UNUSUAL=${unusual}`])));
  }
  const broker = await typed('broker.sh');
  const domain = unusual.split(',').includes('names') ? '.lan' : '';
  for (const host of names)
    await on(host, broker, [`COOKIE=${cookie}`, `START=${start}`, `DOMAIN=${domain}`]);
  if (values.front !== 'none') await addProxies(folder);
  const inventory = await adopted(folder);
  const before = await Promise.all(names.map(stateOf));
  const clients = await whilePublishing(folder, async () => {
    failed ||= !(await changesNothing(inventory));
  });
  console.log(`clients: ${JSON.stringify(clients)}`);
  failed ||= clients.confirmed === 0 || clients.closed > 0 || clients.refused > 0;
  const after = await Promise.all(names.map(stateOf));
  for (const [index, host] of names.entries()) {
    if (after[index] === before[index]) continue;
    failed = true;
    console.log(`${host} has changed\n--- before\n${before[index]}\n--- after\n${after[index]}`);
  }
  if (values.manage) failed ||= !(await managed(inventory));
} finally {
  if (!values.keep) await lab('down');
  await rm(folder, { recursive: true, force: true });
}
console.log(`${values.image}: ${failed ? 'FAILED' : 'adopted without a change'}`);
process.exitCode = failed ? 1 : 0;
