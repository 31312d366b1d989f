// @ts-check
// The README's cluster: the project that `init` writes, with packages on empty hosts.
import { existsSync } from 'node:fs';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PHASES, parsePlayed, rerunOf } from './clusters.mjs';
import { names, root, tsPlay } from './lab.mjs';

/**
 * @typedef {import('./lab.mjs').Lab} Lab
 * @typedef {import('./clusters.mjs').Bench} Bench
 */

const INIT = `--template rabbitmq --install package --brokers ${names} --proxies ${names.slice(0, 2)} --vip 192.0.2.200/24 --user ops --no-host-keys`;

/**
 * Creates the project with the `init` of a clone, unless the running lab has it. It is deleted together with the lab.
 * @param {Lab} lab
 * @returns a function that runs a playbook of the project
 */
export async function initProject(lab, clone = root) {
  const cwd = join(lab.folder, 'bench-project');
  if (!existsSync(cwd)) {
    await tsPlay(['init', cwd, ...INIT.split(' ')], { clone });
    // A baseline that does not know this value needs none.
    if (existsSync(join(clone, 'roles/ha-policy/new-mirrors.ts')))
      await writeFile(join(cwd, 'group_vars/all/replication.yml'), 'ha_policy_replication: mirrored\n');
    await mkdir(join(cwd, 'node_modules'));
    await symlink(clone, join(cwd, 'node_modules/ts-play'));
  }
  const inLab = ['-e', 'ansible_connection=lab', '-e', `lab_name=${lab.name}`, '--output', 'json'];
  const options = { clone, cwd, nodeOptions: PHASES, env: { TS_PLAY_CACHE: join(cwd, '.cache') } };
  return async (/** @type {string} */ playbook, /** @type {string[]} */ ...args) =>
    parsePlayed(playbook, await tsPlay([playbook, ...inLab, ...args], options));
}

/** Builds the cluster with a clone of ts-play, unless the lab has it. @param {Bench} bench @param {Lab} lab @param {string} clone */
async function initCluster({ say }, lab, clone) {
  await lab.setUpOnce(async () => {
    say(`building the cluster in lab ${lab.name}`);
    const play = await initProject(lab, clone);
    await play('site.ts');
    // It fails unless the cluster is complete and healthy.
    await play('status.ts');
    return {};
  });
  const play = await initProject(lab, clone);
  // Fills the caches, and applies what has changed in the clone since the set-up.
  await play('site.ts');
  // The floor and Ansible also log in as root.
  return { lab, play, rerun: async () => rerunOf(await play('site.ts', '-e', 'ansible_user=root'), lab) };
}

/** The cluster of this version, and that of `--baseline` if there is one. @param {Bench} bench */
export async function initClusters(bench) {
  const { initLab, initBaselineLab, baseline } = bench;
  return {
    current: await initCluster(bench, initLab, root),
    baseline: baseline === undefined ? undefined : await initCluster(bench, initBaselineLab, baseline),
  };
}
