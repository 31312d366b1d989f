// Copies of a lab's disks, so that a run of several specs builds each cluster only once.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { labPaths, labsFolder } from '../../../lib/connection/lab/paths.ts';
import { sshConfig } from '../../../lib/extras/lab/keys.ts';
import { withLock } from '../../../lib/extras/lab/machine/lock.ts';
import { BROKERS, untilBackendsUp, vipHolder, waitForBoot } from './cluster.ts';
import { CACHE, command, IS_CACHE_SHARED, LAB, lab, on } from './lab.ts';

interface Cluster {
  /** The name of the snapshot. */
  readonly name: string;
  /** Starts new hosts, and runs site.ts. */
  build(): Promise<void>;
  /** The directory of the inventory, if `build` writes it. */
  readonly project?: string;
}

/** Starts a lab with a built cluster. The first spec builds it, and later specs boot a copy of its disks. */
export async function fromSnapshot(cluster: Cluster): Promise<void> {
  const snapshot = join(CACHE, 'snapshots', cluster.name);
  if (!existsSync(snapshot)) {
    await cluster.build();
    if (!IS_CACHE_SHARED) return;
    await mkdir(join(CACHE, 'snapshots'), { recursive: true });
    await withLock(`${snapshot}.lock`, 600, () => save(cluster, snapshot));
  }
  await restore(cluster, snapshot);
}

async function save({ project }: Cluster, snapshot: string): Promise<void> {
  if (existsSync(snapshot)) return;
  for (const host of BROKERS.toReversed()) await on(host, 'systemctl disable --now rabbitmq-server');
  for (const host of BROKERS) await lab('kill', host);
  const partial = `${snapshot}.partial`;
  await mkdir(partial, { recursive: true });
  await copy(labPaths(LAB).state, join(partial, 'lab'));
  if (project) await copy(project, join(partial, 'project'));
  await rename(partial, snapshot);
}

async function restore({ project }: Cluster, snapshot: string): Promise<void> {
  const paths = labPaths(LAB);
  await lab('down');
  await mkdir(labsFolder, { recursive: true });
  await copy(join(snapshot, 'lab'), paths.state);
  if (project) await copy(join(snapshot, 'project'), project);
  await writeFile(paths.sshConfig, sshConfig(paths));
  await lab('up');
  await waitForBoot(BROKERS);
  // The broker that stopped last starts alone. If all boot at once, RabbitMQ 3.10 can crash over its feature flags.
  const [first, ...others] = BROKERS;
  const start = (host: string) => on(host, 'systemctl enable --now rabbitmq-server');
  await start(first);
  await Promise.all(others.map(start));
  await untilBackendsUp();
  await vipHolder();
}

/** Keeps the device files and extended attributes with which an overlay marks deleted paths. */
async function copy(from: string, to: string): Promise<void> {
  await rm(to, { recursive: true, force: true });
  const { code, stderr } = await command(['cp', '--archive', '--preserve=xattr', from, to]);
  assert.equal(code, 0, stderr);
}
