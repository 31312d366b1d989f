// Boots the hosts of a Compose spec, and installs Docker.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quote } from '../../../lib/util/sh.ts';
import { LAB, lab, on, tsPlay } from '../support/lab.ts';
import { fetchPackage } from '../support/releases.ts';
import { HERE } from './host.ts';

/** Each variant takes long, so it is a spec of its own, which sets this variable. */
export const VARIANT = process.env.TS_PLAY_COMPOSE_VARIANT ?? '';
export const IS_NEWEST = VARIANT.includes('newest');

export async function boot(hosts: number): Promise<void> {
  await lab('down');
  const up = ['lab', 'up', '--name', LAB, '--hosts', String(hosts), '--image', 'trixie'];
  const { code, stderr } = await tsPlay([...up, '--profile', join(HERE, 'profile.yml')]);
  assert.equal(code, 0, stderr);
}

/** Copies a program of conda-forge to a directory of the hosts. */
export async function copyProgram(name: string, hosts: readonly string[], directory: string): Promise<void> {
  const top = mkdtempSync(join(tmpdir(), 'ts-play-compose-'));
  try {
    await fetchPackage(`${top}/env`, '--no-deps', name);
    const ssh = `/var/lib/ts-play/labs/${LAB}/ssh_config`;
    for (const host of hosts)
      await lab('enter', '--', 'scp', '-q', '-F', ssh, `${top}/env/bin/${name}`, `${host}:${directory}`);
  } finally {
    rmSync(top, { recursive: true });
  }
}

/** Gives the hosts the Compose of the variant, and this image store. */
export async function installDocker(hosts: readonly string[], isContainerd = false): Promise<void> {
  const settings = JSON.stringify({ features: { 'containerd-snapshotter': isContainerd } });
  const script = `set -e
! command -v docker || docker compose -p shop down
mkdir -p /etc/docker /root/.docker/cli-plugins; rm -f /root/.docker/cli-plugins/*
echo ${quote(settings)} >/etc/docker/daemon.json
! command -v docker || systemctl stop docker containerd
# The host's root is an overlay, on which containerd cannot mount another overlay.
mountpoint -q /var/lib/containerd || mount --mkdir -t tmpfs tmpfs /var/lib/containerd
DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends docker.io docker-cli docker-compose
systemctl start containerd docker
# The newest Compose rejects Debian's buildx, and uses the classic builder without it.
${IS_NEWEST ? 'dpkg --remove docker-buildx' : ''}`;
  await Promise.all(hosts.map((host) => on(host, script)));
  if (IS_NEWEST) await copyProgram('docker-compose', hosts, '/root/.docker/cli-plugins/');
}
