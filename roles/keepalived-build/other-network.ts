import { isIP } from 'node:net';
import type { Step } from '../../lib/index.ts';
import { addressesIn, hasClusterAddress } from '../domain/cluster-address/choose.ts';
import { wholeCluster } from '../domain/cluster-address/resolve.ts';
import { askResolved } from '../domain/firewall/facts.ts';
import { subnetOf } from '../domain/keepalived/addresses.ts';
import { addressFact } from '../domain/keepalived/vip.ts';
import { JOIN, statusOf } from '../domain/role-parts.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';

/** Warns if the cluster uses the SSH addresses of hosts that have another address in the subnet of the virtual IP. */
export const warnOfOtherNetwork: Step<KeepalivedVars> = async (context) => {
  const vip = context.hosts[0]?.vars.keepalived_vips[0]?.replace(/\/32$/, '');
  // Only the hosts that the run contacts anyway.
  const hosts = wholeCluster(context, context.hosts).filter(
    (host) =>
      (statusOf(host, JOIN) === 'selected' || context.hosts.some(({ name }) => name === host.name)) &&
      !hasClusterAddress(host),
  );
  if (vip === undefined || hosts.length === 0) return () => [];
  const names = hosts.map(({ address }) => address).filter((address) => !isIP(address));
  const [seen, resolved] = await Promise.all([
    context.query(hosts, addressFact),
    names.length > 0 ? context.query(context.hosts, askResolved(names)) : [],
  ]);
  const differing = hosts.flatMap((host) => {
    const own = addressesIn(vip, host, seen.get(host.name) ?? []).map(({ address }) => address);
    const used = isIP(host.address)
      ? [host.address]
      : [...resolved].flatMap(([, byName]) => byName.get(host.address) ?? []);
    return own.length === 0 || used.length === 0 || used.some((address) => own.includes(address))
      ? []
      : `${host.name} has ${own[0]} besides ${used[0]}`;
  });
  if (differing.length > 0)
    context.warn(
      `the hosts reach each other at their SSH addresses by default, but have other addresses in the subnet of the virtual IP (${differing.join(', ')}): to use that subnet, set rabbit_cluster_network: ${subnetOf(vip)} and rabbit_hosts_entries: true for all hosts; to keep an address, set it as the host's rabbit_cluster_address`,
    );
  return () => [];
};
