// A cluster from the inventory that `init` writes, with known passwords.
import assert from 'node:assert/strict';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { hostAddress } from '../../../lib/connection/lab/names.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { BROKERS, MIRRORED, PROXIES, VIP, waitForBoot } from './cluster.ts';
import { LAB, lab, type Options, play as playOn, tsPlay, useInventory } from './lab.ts';
import { succeeded } from './outcomes.ts';
import { fromSnapshot } from './snapshot.ts';

const PROFILE = join(packageRoot, 'spec/hosts/redundancy/profile.yml');
const VARS = `ansible_connection: lab
rabbit_admin_password: lab-admin-password
haproxy_stats_password: lab-stats-password
keepalived_auth_pass: lab-vrrp
`;

const folder = join(tmpdir(), `ts-play-init-${process.pid}`);
export const inventoryPath = () => join(folder, 'p/inventory.yml');
export const play = (playbook: string, args?: readonly string[], options?: Options) =>
  playOn(join(packageRoot, 'playbooks', playbook), args, {
    ...options,
    inventory: inventoryPath(),
  });
export const succeeds = async (playbook: string, ...args: readonly string[]) =>
  succeeded(await play(playbook, args));

/** Starts a lab with three built brokers, and makes their inventory the default of all runs. End it with {@link remove}. */
export function clusterLab(image = 'bookworm'): Promise<void> {
  useInventory(inventoryPath());
  return fromSnapshot({ name: image, project: folder, build: () => build(image) });
}

export async function build(image: string): Promise<void> {
  await describeHosts(image, BROKERS);
  await succeeds('site.ts');
}

/** Starts new hosts, and writes their inventory. */
export async function describeHosts(
  image: string,
  brokers: readonly string[],
  spares: readonly string[] = [],
): Promise<void> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { mode: 0o700 });
  await lab('down');
  const hosts = [...brokers, ...spares];
  const listed = (names: readonly string[]) =>
    names.map((host) => `${host}=192.0.2.${11 + hosts.indexOf(host)}`).join();
  for (const command of [
    `lab up --name ${LAB} --hosts ${hosts.length} --image ${image} --profile ${PROFILE}`,
    `init ${folder}/p --template rabbitmq --install package --no-host-keys --user root --vip ${VIP}/24 --brokers ${listed(brokers)} --proxies ${PROXIES}${spares.length > 0 ? ` --spares ${listed(spares)}` : ''}`,
  ]) {
    const { code, stderr } = await tsPlay(command.split(' '));
    assert.equal(code, 0, stderr);
  }
  await writeFile(join(folder, 'p/group_vars/all/vault.yml'), VARS);
  if (['bullseye', 'bookworm'].includes(image))
    await writeFile(join(folder, 'p', MIRRORED.path), MIRRORED.text);
  await waitForBoot(hosts);
}

export const setInventory = (yaml: string) => writeFile(join(folder, 'p/group_vars/all/more.yml'), yaml);

/** Starts the fourth host, and adds it to the group `spares`. */
export async function addSpare(host: string): Promise<void> {
  const inventory = parseDocument(await readFile(inventoryPath(), 'utf8'));
  inventory.setIn(['spares', 'hosts'], { [host]: { ansible_host: hostAddress(host) } });
  await writeFile(inventoryPath(), String(inventory));
  await lab('up', '--hosts', '4');
  await waitForBoot([host]);
}

export async function remove(): Promise<void> {
  await lab('down');
  await rm(folder, { recursive: true, force: true });
}
