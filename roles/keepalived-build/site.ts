import type { HostView, RoleHost, StepContext } from '../../lib/index.ts';
import { candidatesIn, hasClusterAddress } from '../domain/cluster-address/choose.ts';
import { clusterAddresses } from '../domain/cluster-address/resolve.ts';
import { withPrefix } from '../domain/keepalived/addresses.ts';
import { instancesOn } from '../domain/keepalived/instances.ts';
import { priorities, rankOf } from '../domain/keepalived/priority.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';
import type { Site } from './config.ts';
import { addressOf, interfaceOf, type Network, networkFact } from './network.ts';

type Context = Pick<StepContext<KeepalivedVars>, 'query' | 'group' | 'hosts' | 'playHosts'>;

/** Reads the network facts of the hosts. Returns a function that gives the site of each host. */
export async function askSites(context: Context): Promise<(host: RoleHost<KeepalivedVars>) => Site> {
  const known = await askKnownSites(context);
  return (host) => {
    const site = known(host);
    if (site === undefined) throw new RangeError(`no network facts of ${host.name}`);
    return site;
  };
}

/** Like {@link askSites}, but a host that does not answer has no site. */
export async function askKnownSites(
  context: Context,
): Promise<(host: RoleHost<KeepalivedVars>) => Site | undefined> {
  const names = context.playHosts.flatMap((host) => (hasClusterAddress(host) ? [] : host.address));
  const [networks, addressed] = await Promise.all([
    context.query(context.hosts, networkFact(names)),
    clusterAddresses(context, context.playHosts),
  ]);
  const order = priorities(context.playHosts);
  return (host) => {
    const network = networks.get(host.name);
    return network && siteOf(addressed(host), network, context.playHosts.map(addressed), order);
  };
}

function unicastOf(
  host: RoleHost<KeepalivedVars>,
  network: Network,
  proxies: readonly HostView[],
): Site['unicast'] {
  const peers = proxies.filter(({ name }) => name !== host.name).map((peer) => addressOf(peer, network));
  // If the host's own name resolves only to 127.0.1.1, its peers know it by its address in their subnet.
  const [near] = [...peers, ...host.vars.keepalived_vips].flatMap((other) =>
    candidatesIn(other, host, network.addresses),
  );
  return { own: addressOf(host, network, near), peers };
}

/** The site of one host, from its variables and network facts. */
export function siteOf(
  host: RoleHost<KeepalivedVars>,
  network: Network,
  playHosts: readonly HostView[],
  order: ReadonlyMap<string, number>,
): Site {
  const { vars } = host;
  const unicast = vars.keepalived_unicast ? unicastOf(host, network, playHosts) : undefined;
  const device = vars.keepalived_interface ?? interfaceOf(host, network, unicast?.own);
  const assigned = network.addresses.filter((each) => each.interface === device);
  // A virtual address that the host already has must not supply its own prefix.
  const complete = (vip: string) =>
    withPrefix(
      vip,
      assigned.filter(({ address }) => address !== vip),
    );
  return {
    routerId: vars.keepalived_router_id ?? host.name,
    interface: device,
    instances: instancesOn(host.name, vars, order).map((instance) => ({
      ...instance,
      vips: instance.vips.map(complete),
    })),
    unicast,
    rank: rankOf(host.name, order),
  };
}
