import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { hostAddress } from '../../../lib/connection/lab/names.ts';
import { labPaths } from '../../../lib/connection/lab/paths.ts';
import { initOf } from '../../../lib/extras/lab/host.ts';
import { command, LAB, on } from './lab.ts';

const GATEWAY = '198.51.100.1';

const publicAddress = (host: string) => hostAddress(host)?.replace('192.0.2.', '198.51.100.');

async function onMachine(script: string): Promise<void> {
  const { code, stderr } = await command(['sh', '-ec', script]);
  assert.equal(code, 0, stderr);
}

/**
 * Makes the hosts like rented servers, until they reboot. A second, "public" network on eth1 has their names and their default route.
 * There they reach only the controller, as behind a provider's firewall. The lab's own network becomes the private one, and drops
 * multicast. Each host resolves its own name to 127.0.1.1, in both of the forms that installers write.
 */
export async function addPublicNetwork(hosts: readonly string[]): Promise<void> {
  const { bridgeNamespace: bridge, controllerNamespace: controller } = labPaths(LAB);
  const hostsFile = (own?: string) => {
    const lineOf = (host: string, at: number) =>
      host === own
        ? `127.0.1.1 ${at % 2 === 0 ? `${host}.example.com ` : ''}${host}`
        : `${publicAddress(host)} ${host}`;
    return ['127.0.0.1 localhost', ...hosts.map(lineOf), ''].join('\n');
  };
  await onMachine(`ip -n ${bridge} link add br1 up type bridge
ip -n ${bridge} link add gateway up master br1 type veth peer name eth1 netns ${controller}
ip -n ${controller} address add ${GATEWAY}/24 dev eth1
ip -n ${controller} link set eth1 up
ip netns exec ${controller} sh -c 'echo 0 >/proc/sys/net/ipv4/ip_forward'`);
  await writeFile(`/etc/netns/${controller}/hosts`, hostsFile());
  for (const host of hosts) {
    await onMachine(`ip -n ${bridge} link add p-${host} up master br1 type veth peer name eth1 netns ${await initOf(labPaths(LAB), host)}
bridge -n ${bridge} link set dev p-${host} isolated on
bridge -n ${bridge} link set dev ${host} mcast_flood off`);
    await on(
      host,
      `set -e
ip address add ${publicAddress(host)}/24 dev eth1
ip link set eth1 up
ip route add default via ${GATEWAY}
printf %s '${hostsFile(host)}' >/etc/hosts`,
    );
  }
}

/** Connects the hosts to a network on eth1 that the controller and the clients cannot reach, and makes them filter by reverse path. */
export async function addClusterNetwork(hosts: readonly string[]): Promise<string> {
  const { bridgeNamespace: bridge } = labPaths(LAB);
  await onMachine(`ip -n ${bridge} link add br1 up type bridge`);
  for (const host of hosts) {
    await onMachine(
      `ip -n ${bridge} link add p-${host} up master br1 type veth peer name eth1 netns ${await initOf(labPaths(LAB), host)}`,
    );
    await on(
      host,
      `ip address add ${publicAddress(host)}/24 dev eth1 && ip link set eth1 up && sysctl -q net.ipv4.conf.all.rp_filter=1`,
    );
  }
  return '198.51.100.0/24';
}
