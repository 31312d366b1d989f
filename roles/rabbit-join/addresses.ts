import type { Step } from '../../lib/index.ts';
import { hasClusterAddress, networkOf } from '../domain/cluster-address/choose.ts';
import { addressesRecorded } from '../domain/cluster-address/record.ts';
import { findAddresses, wholeCluster } from '../domain/cluster-address/resolve.ts';
import type { Vars } from '../domain/settings/rabbitmq/join.ts';

/** Every broker records the addresses that were found on the hosts, for later runs in which a host is unreachable. */
export const recordAddresses: Step<Vars> = async (context) => {
  if (!context.playHosts.some(hasClusterAddress)) return () => [];
  const hosts = wholeCluster(context, context.playHosts);
  const found = await findAddresses(context, hosts);
  const entries = hosts.flatMap((host) => {
    const address = found.get(host.name);
    return address === undefined ? [] : { host: host.name, address, network: networkOf(host) ?? '' };
  });
  return () => (entries.length === 0 ? [] : [addressesRecorded({ entries })]);
};
