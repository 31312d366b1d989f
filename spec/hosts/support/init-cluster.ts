// A cluster from the inventory that `init` writes, with known passwords.
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { BROKERS, PROXIES, VIP, waitForBoot } from './cluster.ts';
import { LAB, lab, play as playOn, tsPlay } from './lab.ts';
import { succeeded } from './outcomes.ts';

const PROFILE = join(packageRoot, 'spec/hosts/redundancy/profile.yml');
const VARS = `ansible_connection: lab
rabbit_admin_password: lab-admin-password
haproxy_stats_password: lab-stats-password
keepalived_auth_pass: lab-vrrp
`;

let folder: string;
export const play = (playbook: string, args?: readonly string[]) =>
  playOn(join(packageRoot, 'playbooks', playbook), args, { inventory: join(folder, 'p/inventory.yml') });
export const succeeds = async (playbook: string, ...args: readonly string[]) =>
  succeeded(await play(playbook, args));

export async function build(image: string): Promise<void> {
  folder = await mkdtemp(join(tmpdir(), 'ts-play-states-'));
  await lab('down');
  const brokers = BROKERS.map((host, index) => `${host}=192.0.2.${11 + index}`).join();
  for (const command of [
    `lab up --name ${LAB} --hosts 3 --image ${image} --profile ${PROFILE}`,
    `init ${folder}/p --template rabbitmq --install package --no-host-keys --user root --vip ${VIP}/24 --brokers ${brokers} --proxies ${PROXIES}`,
  ]) {
    const { code, stderr } = await tsPlay(command.split(' '));
    assert.equal(code, 0, stderr);
  }
  await writeFile(join(folder, 'p/group_vars/all/vault.yml'), VARS);
  await waitForBoot(BROKERS);
  await succeeds('site.ts');
}

export const setInventory = (yaml: string) => writeFile(join(folder, 'p/group_vars/all/more.yml'), yaml);

export async function remove(): Promise<void> {
  await lab('down');
  await rm(folder, { recursive: true, force: true });
}
