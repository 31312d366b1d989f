// @ts-check
// The twin hosts. They have the image of the specs of task types, and get their databases from the mirror of this machine.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execute } from '../../bench/execute.mjs';
import { root, tsPlay } from '../../bench/lab.mjs';
import { PREPARE } from './cases.mjs';

export const [OURS, THEIRS] = /** @type {const} */ (['hadoop001', 'hadoop002']);
const PACKAGES = [
  ...['postgresql', 'mariadb-server', 'libcap2-bin'],
  ...['cryptography', 'lxml', 'passlib', 'pexpect', 'psycopg2', 'pymysql'].map((name) => `python3-${name}`),
];
const INSTALL = `mkdir -p /var/tmp/debs && cd /var/tmp/debs && tar x &&
DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends -o Dpkg::Options::=--force-unsafe-io install ./*.deb`;

/**
 * Boots the hosts and installs what they lack, and removes what earlier comparisons have made.
 * @param {import('../../bench/lab.mjs').Lab} lab
 * @param {string} folder for the packages
 */
export async function prepareHosts(lab, folder) {
  const profile = 'spec/hosts/tasks/tasks.profile.yml';
  await tsPlay(['lab', 'up', '--name', lab.name, '--hosts', '3', '--profile', profile]);
  const { stdout: status } = await lab.exec(OURS, 'cat /var/lib/dpkg/status');
  if (!status.includes('Package: mariadb-server\n'))
    await sendPackages(lab, status, folder, PACKAGES, INSTALL);
  await Promise.all([OURS, THEIRS].map((host) => lab.exec(host, PREPARE, 600)));
}

/**
 * Downloads packages with their dependencies, and sends them to both hosts.
 * @param {import('../../bench/lab.mjs').Lab} lab
 * @param {string} status what dpkg has installed on a host
 * @param {string} folder
 * @param {readonly string[]} packages
 * @param {string} script gets them as a tar archive on its stdin
 */
export async function sendPackages(lab, status, folder, packages, script) {
  const debs = join(folder, 'debs');
  await mkdir(join(debs, 'partial'), { recursive: true });
  await writeFile(join(folder, 'status'), status);
  const settings = [
    `Dir::State::status=${join(folder, 'status')}`,
    `Dir::Cache=${folder}`,
    `Dir::Cache::archives=${debs}`,
    'Debug::NoLocking=true',
  ].flatMap((setting) => ['-o', setting]);
  await execute('apt-get', [
    ...settings,
    '-qy',
    '--download-only',
    '--no-install-recommends',
    'install',
    ...packages,
  ]);
  const inside = [process.execPath, join(root, 'lib', 'bin.mjs'), 'lab', 'exec', '--name', lab.name];
  const send = (/** @type {string} */ host) =>
    execute('sh', ['-c', 'tar c *.deb | "$@"', 'sh', ...inside, host, '--', 'sh', '-c', script], {
      cwd: debs,
    });
  await Promise.all([OURS, THEIRS].map(send));
}
