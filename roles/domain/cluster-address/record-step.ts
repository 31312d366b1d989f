import type { HostView, StepContext, Task } from '../../../lib/index.ts';
import { givenAddress } from './choose.ts';
import { findAddresses } from './find.ts';
import { brokersAmong, wholeCluster } from './hosts.ts';
import { addressesRecorded } from './record.ts';

type Layout = (host: HostView) => readonly Task[];

/** Records the cluster addresses, for later runs in which a host is unreachable or has gained a network. */
export async function recordAddresses<V>(context: StepContext<V>): Promise<Layout> {
  const hosts = wholeCluster(context, context.playHosts);
  const found = await findAddresses(context, hosts);
  const entries = hosts.flatMap((host) => {
    const given = givenAddress(host);
    const { address, network } = given
      ? { address: given, network: `${given}/32` }
      : (found.get(host.name) ?? {});
    return address === undefined || network === undefined ? [] : { host: host.name, address, network };
  });
  return () => (entries.length === 0 ? [] : [addressesRecorded({ entries })]);
}

/** The same on the proxies that are no brokers, which need the addresses while no broker answers. */
export async function recordOnProxies<V>(context: StepContext<V>): Promise<Layout> {
  const brokers = brokersAmong(context, wholeCluster(context, context.playHosts)).map(({ name }) => name);
  if (context.hosts.every(({ name }) => brokers.includes(name))) return () => [];
  const layout = await recordAddresses(context);
  return (host) => (brokers.includes(host.name) ? [] : layout(host));
}
