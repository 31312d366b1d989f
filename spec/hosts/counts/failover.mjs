// @ts-check
// Builds a cluster on a new lab from the inventory that `init` writes, and runs prove.ts with the remaining arguments.
// `node spec/hosts/counts/failover.mjs IMAGE [--standard] [OPTIONS OF prove.ts]`
// With --standard, the cluster has the roles' default failover mode instead of `fast`.
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { interrupt } from '../../bench/execute.mjs';
import { Lab, names, root, tsPlay } from '../../bench/lab.mjs';

const [image, ...proveOptions] = process.argv.slice(2).filter((argument) => argument !== '--standard');
const overrides = process.argv.includes('--standard') ? 'rabbit_failover: standard\n' : '';
if (image === undefined || !/^[a-z]+$/.test(image))
  throw new Error('name an image, such as bookworm or forky');
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(signal, () => interrupt(new Error('interrupted')));

const SPARE = 'hadoop004';
const PROVE_SECONDS = 4 * 3600;
const project = join(root, '.ts-play/failover', image);
const hosts = ['--hosts', '4', '--image', image, '--profile', 'spec/hosts/redundancy/profile.yml'];
const lab = new Lab(`fo-${image}`, project, hosts);
const withAddress = (/** @type {string} */ host) => `${host}=192.0.2.1${host.at(-1)}`;
const answers = {
  template: 'rabbitmq',
  brokers: names.map(withAddress).join(),
  proxies: names.slice(0, 2).join(),
  spares: withAddress(SPARE),
  vip: '192.0.2.200/24',
  user: 'root',
  install: 'package',
};
const playbook = (/** @type {string} */ name) => [name, '-i', 'inventory.yml'];

await rm(project, { recursive: true, force: true });
await mkdir(project, { recursive: true });
try {
  const options = Object.entries(answers).flatMap(([name, value]) => [`--${name}`, value]);
  await Promise.all([lab.up(), tsPlay(['init', project, '--no-host-keys', ...options])]);
  await writeFile(
    join(project, 'group_vars/all/lab.yml'),
    `ansible_connection: lab\nlab_name: ${lab.name}\nha_policy_replication: mirrored\n${overrides}`,
  );
  await tsPlay(playbook('site.ts'), { cwd: project });
  console.log(`The cluster is built. prove.ts writes its results to ${join(project, 'proof')}.`);
  const { code, stdout, stderr } = await tsPlay(
    [...playbook('prove.ts'), '--spare', SPARE, ...proveOptions],
    {
      cwd: project,
      codes: [0, 1, 2, 4],
      seconds: PROVE_SECONDS,
    },
  );
  console.log(stdout + stderr);
  process.exitCode = code;
} finally {
  await lab.down();
}
