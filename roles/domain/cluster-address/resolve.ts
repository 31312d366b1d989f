import type { HostView, StepContext } from '../../../lib/index.ts';
import { failedError } from '../errors.ts';
import { addressFact } from '../keepalived/vip.ts';
import { uniqueHosts } from '../per-host.ts';
import { backendsOf } from '../settings/haproxy.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import { candidatesIn, givenAddress, hasClusterAddress, networkOf } from './choose.ts';
import { askRecorded } from './record.ts';

type Context = Pick<StepContext<unknown>, 'query' | 'group'>;

/** Returns a host whose `address` is its cluster address. */
export type Addressed = <H extends HostView>(host: H) => H;

/** For a host with an unknown cluster address, `ssh` uses the SSH address. Code that configures hosts must use `fail`. */
type IfUnknown = 'fail' | 'ssh';

/** These hosts, the proxies in front of them, and the brokers behind both. */
export function wholeCluster(context: Context, hosts: readonly HostView[]): readonly HostView[] {
  const proxies = hosts.flatMap(({ setting }) =>
    context.group(setting(configSettings, 'rabbit_config_proxy_group')),
  );
  const both = uniqueHosts([...hosts, ...proxies]);
  return uniqueHosts([...both, ...both.flatMap((host) => backendsOf(host, context))]);
}

/**
 * Finds the addresses of the hosts with `rabbit_cluster_network`, by host name. The brokers' record supplies the address of a host
 * that is unreachable or has lost that network, so that the configuration of the other hosts stays the same.
 */
export async function findAddresses(
  context: Context,
  all: readonly HostView[],
): Promise<ReadonlyMap<string, string>> {
  const hosts = uniqueHosts(all).filter(networkOf);
  if (hosts.length === 0) return new Map();
  const seen = await context.query(hosts, addressFact);
  const isAvailable = ({ name }: HostView) => seen.has(name) || hosts.every((host) => host.name !== name);
  async function addressOf(host: HostView): Promise<string | undefined> {
    const network = networkOf(host) ?? '';
    const candidates = candidatesIn(network, host, seen.get(host.name) ?? []);
    if (candidates.length === 1) return candidates[0];
    const records = await context.query(wholeCluster(context, hosts).filter(isAvailable), askRecorded);
    const recorded = [...records.values()]
      .flat()
      .filter((entry) => entry.host === host.name && entry.network === network)
      .map(({ address }) => address)
      .filter((address) => candidates.length === 0 || candidates.includes(address));
    return new Set(recorded).size === 1 ? recorded[0] : candidates.find((each) => each === host.address);
  }
  const found = await Promise.all(hosts.map(addressOf));
  return new Map(hosts.flatMap(({ name }, at) => (found[at] === undefined ? [] : [[name, found[at]]])));
}

/** Reads the cluster addresses of these hosts. Call it together with a step's other queries, so that they share a round trip. */
export async function clusterAddresses(
  context: Context,
  hosts: readonly HostView[],
  ifUnknown: IfUnknown = 'fail',
): Promise<Addressed> {
  if (!hosts.some(hasClusterAddress)) return (host) => host;
  const found = await findAddresses(context, hosts);
  return (host) => {
    const address = givenAddress(host) ?? found.get(host.name);
    if (address !== undefined) return { ...host, address };
    if (ifUnknown === 'ssh' || !hasClusterAddress(host)) return host;
    return {
      ...host,
      get address(): string {
        throw failedError(`the cluster address of ${host.name} is unknown`, {
          why: `neither the host nor the brokers' record gives exactly one address in ${networkOf(host)}`,
          next: `bring ${host.name} back, or set rabbit_cluster_address for it`,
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
