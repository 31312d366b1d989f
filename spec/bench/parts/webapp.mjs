// @ts-check
// The project of `ts-play init --template webapp`, against the same job in Ansible.
import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Ansible } from '../ansible.mjs';
import { paired } from '../baseline.mjs';
import { ensurePackage } from '../execute.mjs';
import { names, root, tsPlay } from '../lab.mjs';
import { alternate, ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';

/** @import { Lab } from '../lab.mjs' */
/** @typedef {() => Promise<{ ms: number, changed: number }>} Deploy */

/** @param {Lab} lab */
const inventoryFor = ({ sshConfig }) => `all:
  vars:
    ansible_user: root
    ansible_ssh_private_key_file: ${dirname(sshConfig)}/id_ed25519
    ansible_ssh_common_args: -o UserKnownHostsFile=${dirname(sshConfig)}/known_hosts
balancer: { hosts: { hadoop003: } }
database: { hosts: { hadoop003: } }
web: { hosts: { 'hadoop00[1:2]': } }
`;

/**
 * Creates a project that both tools can deploy. A baseline creates it, because it may reject this version's template.
 * @param {Lab} lab @param {string} temp @param {string | undefined} baseline
 */
async function createProject(lab, temp, baseline) {
  const cwd = join(temp, 'webapp');
  await tsPlay(['init', cwd, '--template', 'webapp'], { clone: baseline });
  await writeFile(join(cwd, 'inventory.yml'), inventoryFor(lab));
  await cp(join(root, 'spec/bench/ansible/webapp.yml'), join(cwd, 'webapp.yml'));
  // Both tools manage the same block of pg_hba.conf, whose name depends on the template's version.
  const hasHbaTask = (await readFile(join(cwd, 'database.ts'), 'utf8')).includes('postgresHba');
  const ansibleArgs = [
    '-e',
    JSON.stringify({ hba_block: hasHbaTask ? 'ts-play postgresHba shop' : 'shop' }),
    '-i',
    `${cwd}/inventory.yml`,
    '--vault-id',
    `${cwd}/.vault-password`,
    `${cwd}/webapp.yml`,
  ];
  /** @param {string[]} args */
  const play = (...args) =>
    lab.enter([process.execPath, join(root, 'lib/bin.mjs'), 'site.ts', ...args], { cwd });
  let release = '';
  let count = 0;
  return {
    /** Builds a release whose migration adds a product. */
    async build() {
      const product = `product-${++count}`;
      await writeFile(
        join(cwd, `app/src/migrations/${product}.sql`),
        `INSERT INTO products VALUES ('${product}');\n`,
      );
      const { stdout } = await play('--tags', 'build');
      release = /build release (\w+)/.exec(stdout)?.[1] ?? assert.fail(stdout);
    },
    /** Checks on the hosts that the latest release is active and has migrated the database. */
    async verify() {
      for (const host of names.slice(0, 2)) {
        const script =
          'readlink /proc/$(systemctl show -p MainPID --value shop)/cwd; curl -fsSk https://hadoop003';
        assert.match((await lab.exec(host, script)).stdout, new RegExp(`/${release}\n.*product-${count},`));
      }
    },
    /** @type {Deploy} */
    async withTsPlay() {
      const { ms, stdout } = await play('--output', 'json');
      const { hosts } = JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '');
      return { ms, changed: names.reduce((total, name) => total + hosts[name].changed, 0) };
    },
    /** @type {Deploy} */
    withAnsible: () => new Ansible(lab, temp).run([...ansibleArgs, '-e', `release=${release}`]),
  };
}

/** @param {{ webLab: Lab, temp: string, rounds: number, baseline?: string, peers: import('../peers.mjs').Peers }} bench */
export async function webapp({ webLab: lab, temp, rounds, baseline, peers }) {
  await Promise.all([ensurePackage('rsync'), lab.up()]);
  await Promise.all(names.map((host) => lab.exec(host, 'apt-get -qy install rsync python3-psycopg2', 300)));
  const { build, verify, withTsPlay, withAnsible } = await createProject(lab, temp, baseline);
  /** @param {Deploy} deploy */
  const newRelease = async (deploy) => {
    await build();
    const { ms } = await deploy();
    await verify();
    return ms;
  };
  /** Neither tool changes what the other has deployed, so their results are the same. @param {Deploy} deploy */
  const rerun = async (deploy) => {
    const { ms, changed } = await deploy();
    assert.equal(changed, 0, `a rerun ${deploy.name} changed the hosts`);
    return ms;
  };
  /** @param {string} what @param {typeof rerun} job @param {number} target */
  const compare = async (what, job, target) => {
    const { own = [], ansible = [] } = await alternate(
      { own: paired(what, () => job(withTsPlay)), ansible: () => job(withAnsible) },
      rounds,
    );
    const against = `${peers.Ansible}: ${times(ansible)}`;
    return row({
      what,
      measured: times(own),
      against,
      figure: ratio(ansible, own),
      bound: 'least',
      target,
      unit: '× faster',
    });
  };
  // These runs set up the hosts, fill the caches, and open Ansible's persistent connections.
  await newRelease(withTsPlay);
  await rerun(withAnsible);
  const rows = [
    await compare('`webapp` template: rerun without changes', rerun, 15),
    await compare('`webapp` template: new release, excluding the build', newRelease, 5),
  ];
  await lab.down();
  return rows;
}
