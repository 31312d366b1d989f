import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { labPaths, labsFolder } from '../../../lib/connection/lab/paths.ts';
import { sshConfig } from '../../../lib/extras/lab/keys.ts';
import { withLock } from '../../../lib/extras/lab/machine/lock.ts';
import { BROKERS, freshLab, untilBackendsUp, vipHolder, waitForBoot } from './cluster.ts';
import { CACHE, command, IS_CACHE_SHARED, LAB, lab, on, site, troubles } from './lab.ts';

/** A copy of a lab's directory, with the disks of hosts on which site.ts has built the cluster of the lab's inventory. */
const SNAPSHOT = join(CACHE, 'cluster-snapshot');
const [FIRST, RAM_NODE, LAST] = BROKERS;

/** Starts a lab with the cluster of the lab's inventory. A run of several specs builds that cluster only once. */
export async function clusterLab(): Promise<void> {
  if (!existsSync(SNAPSHOT)) {
    await freshLab();
    const built = await site();
    assert.equal(built.code, 0, troubles(built));
    if (!IS_CACHE_SHARED) return;
    await saveCluster();
  }
  await restoreCluster();
}

/** Shuts down the cluster that site.ts has just built, and copies its disks for {@link clusterLab}. */
export async function saveCluster(): Promise<void> {
  await withLock(`${SNAPSHOT}.lock`, 600, async () => {
    if (existsSync(SNAPSHOT)) return;
    // A ram node fails if it boots before a disc node, so restoreCluster starts it.
    await on(RAM_NODE, 'systemctl disable --now rabbitmq-server');
    for (const host of [LAST, FIRST]) await on(host, 'systemctl stop rabbitmq-server');
    for (const host of BROKERS) await lab('kill', host);
    await copy(labPaths(LAB).state, `${SNAPSHOT}.partial`);
    await rename(`${SNAPSHOT}.partial`, SNAPSHOT);
  });
}

async function restoreCluster(): Promise<void> {
  const paths = labPaths(LAB);
  await lab('down');
  await mkdir(labsFolder, { recursive: true });
  await copy(SNAPSHOT, paths.state);
  await writeFile(paths.sshConfig, sshConfig(paths));
  await lab('up');
  await waitForBoot(BROKERS);
  await on(RAM_NODE, 'systemctl enable --now rabbitmq-server');
  await untilBackendsUp();
  await vipHolder();
}

/** Keeps the device files and extended attributes with which an overlay marks deleted paths. */
async function copy(from: string, to: string): Promise<void> {
  await rm(to, { recursive: true, force: true });
  const { code, stderr } = await command(['cp', '--archive', '--preserve=xattr', from, to]);
  assert.equal(code, 0, stderr);
}
