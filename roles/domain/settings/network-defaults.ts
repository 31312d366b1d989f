// The defaults that need a cluster network are off without one.
import { isIP } from 'node:net';
import type { HostView } from '../../../lib/index.ts';
import type { Cluster } from './cluster.ts';
import { isGiven } from './given.ts';
import { joinSchema } from './rabbitmq/join-schema.ts';

export function hasClusterNetwork({ setting }: HostView): boolean {
  return (
    (setting(joinSchema, 'rabbit_cluster_network') ?? setting(joinSchema, 'rabbit_cluster_address')) !==
    undefined
  );
}

export function canWriteHostsEntries(host: HostView, { brokers }: Cluster): boolean {
  return [host, ...brokers.filter(({ address }) => isIP(address) === 0)].every(hasClusterNetwork);
}

export function canBindPrivatePorts(host: HostView, cluster: Cluster): boolean {
  if (!isGiven(host, 'rabbit_hosts_entries')) return canWriteHostsEntries(host, cluster);
  return host.setting(joinSchema, 'rabbit_hosts_entries') && hasClusterNetwork(host);
}
