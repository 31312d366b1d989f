import type { HostView, StepContext } from '../../../lib/index.ts';
import { failedError } from '../errors.ts';
import { givenAddress, networkOf } from './choose.ts';
import { findAddresses } from './find.ts';
import { type Context, wholeCluster } from './hosts.ts';

/** Returns a host whose `address` is its cluster address. */
export type Addressed = <H extends HostView>(host: H) => H;

/** For a host with an unknown cluster address, `ssh` uses the SSH address. Code that configures hosts must use `fail`. */
type IfUnknown = 'fail' | 'ssh';

/** Reads the cluster addresses of these hosts. Call it together with a step's other queries, so that they share a round trip. */
export async function clusterAddresses(
  context: Context,
  hosts: readonly HostView[],
  ifUnknown: IfUnknown = 'fail',
): Promise<Addressed> {
  const found = await findAddresses(context, hosts);
  return (host) => {
    const address = givenAddress(host) ?? found.get(host.name)?.address;
    if (address !== undefined) return { ...host, address };
    if (ifUnknown === 'ssh') return host;
    return {
      ...host,
      get address(): string {
        throw failedError(`the cluster address of ${host.name} is unknown`, {
          why: `neither the host nor the brokers' record gives exactly one address in ${networkOf(host) ?? 'the network of the cluster'}`,
          next: `bring ${host.name} back if it is down, or set rabbit_cluster_address for it`,
        });
      },
    };
  };
}

/** The hosts, each with its cluster address as `address`. */
export async function withClusterAddresses(
  context: Context,
  hosts: readonly HostView[],
  ifUnknown?: IfUnknown,
): Promise<readonly HostView[]> {
  return hosts.map(await clusterAddresses(context, hosts, ifUnknown));
}

type PlayContext = Context & Pick<StepContext<unknown>, 'playHosts'>;

/** A context in which all brokers and proxies have their cluster address as `address`. */
export async function addressedContext(context: PlayContext, ifUnknown?: IfUnknown): Promise<PlayContext> {
  const { query, group, playHosts } = context;
  const addressed = await clusterAddresses(context, wholeCluster(context, playHosts), ifUnknown);
  return { query, playHosts: playHosts.map(addressed), group: (name) => group(name).map(addressed) };
}
