import type { HostView, RoleHost, StepContext } from '../../lib/index.ts';
import { clusterAddresses } from '../domain/cluster-address/resolve.ts';
import { readProxyMembership } from '../domain/former-proxies/membership.ts';
import { withPrefix } from '../domain/keepalived/addresses.ts';
import { instancesOn } from '../domain/keepalived/instances.ts';
import { priorities, rankOf } from '../domain/keepalived/priority.ts';
import {
  addressForVip,
  askProxyNetworks,
  firstVip,
  otherPeers,
  type ProxyNetwork,
  vrrpAddresses,
} from '../domain/keepalived/vrrp-network.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';
import type { Site } from './config.ts';
import { interfaceOf, type Network, networkFact } from './network.ts';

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
  const hasPeers = context.hosts.some(({ vars }) => vars.keepalived_unicast);
  const [networks, addressed, proxyNetworks] = await Promise.all([
    context.query(context.hosts, networkFact),
    clusterAddresses(context, context.playHosts),
    askProxyNetworks(context, hasPeers ? context.playHosts : context.hosts),
  ]);
  const order = priorities(context.playHosts);
  const absent = hasPeers ? await absentPeers(context, proxyNetworks) : [];
  return (host) => {
    const network = networks.get(host.name);
    const site =
      network && siteOf(addressed(host), network, context.playHosts.map(addressed), order, proxyNetworks);
    if (!site?.unicast) return site;
    return { ...site, unicast: { ...site.unicast, peers: [...new Set([...site.unicast.peers, ...absent])] } };
  };
}

/** A former proxy that could not be stopped stays a peer. Without advertisements, it would take the virtual IPs when it returns. */
async function absentPeers(
  context: Context,
  networks: ReadonlyMap<string, ProxyNetwork>,
): Promise<readonly string[]> {
  const others = otherPeers(networks);
  return others.length > 0 && (await readProxyMembership(context)).unreachable.length > 0 ? others : [];
}

function unicastOf(
  host: RoleHost<KeepalivedVars>,
  proxies: readonly HostView[],
  inVipSubnet: ReturnType<typeof vrrpAddresses>,
): Site['unicast'] {
  const others = proxies.filter(({ name }) => name !== host.name);
  if (inVipSubnet) return { own: inVipSubnet(host)[0] ?? '', peers: others.flatMap(inVipSubnet) };
  return { own: host.address, peers: others.map(({ address }) => address) };
}

/** The site of one host, from its variables and network facts. */
export function siteOf(
  host: RoleHost<KeepalivedVars>,
  network: Network,
  playHosts: readonly HostView[],
  order: ReadonlyMap<string, number>,
  proxyNetworks: ReadonlyMap<string, ProxyNetwork> = new Map(),
): Site {
  const { vars } = host;
  const own = proxyNetworks.get(host.name);
  const interfaceFor = (vip: string) => own && addressForVip(vip, host, own)?.interface;
  const unicast = vars.keepalived_unicast
    ? unicastOf(host, playHosts, vrrpAddresses(playHosts, proxyNetworks))
    : undefined;
  const device =
    vars.keepalived_interface ?? interfaceFor(firstVip(host)) ?? interfaceOf(host, network, unicast?.own);
  const deviceOf = (vip: string) => interfaceFor(vip) ?? device;
  // A virtual address that the host already has must not supply its own prefix.
  const complete = (vip: string) =>
    withPrefix(
      vip,
      network.addresses.filter((each) => each.interface === deviceOf(vip) && each.address !== vip),
    );
  const instances = instancesOn(host.name, vars, order);
  const cluster = own?.permanent.find(({ address }) => address === host.address);
  return {
    routerId: vars.keepalived_router_id ?? host.name,
    interface: device,
    devices:
      own && new Map(instances.flatMap(({ vips }) => vips.map((vip) => [complete(vip), deviceOf(vip)]))),
    tracked: cluster && cluster.interface !== device ? cluster : undefined,
    instances: instances.map((instance) => ({ ...instance, vips: instance.vips.map(complete) })),
    unicast,
    rank: rankOf(host.name, order),
  };
}
