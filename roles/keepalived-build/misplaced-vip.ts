import type { Gate, HostView, Step } from '../../lib/index.ts';
import { withClusterAddresses } from '../domain/cluster-address/resolve.ts';
import { type Address, sharesNetwork } from '../domain/keepalived/addresses.ts';
import { withoutPrefix } from '../domain/keepalived/deployed.ts';
import { allVips } from '../domain/keepalived/instances.ts';
import { vipDevices, vrrpLines } from '../domain/keepalived/vrrp-lines.ts';
import {
  addressesNear,
  addressForVip,
  askProxyNetworks,
  firstVip,
  networkFaults,
  vrrpAddresses,
} from '../domain/keepalived/vrrp-network.ts';
import { type KeepalivedVars, keepalivedSettings, managesKeepalived } from '../domain/settings/keepalived.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { lazyVarsOf } from '../domain/vars-of.ts';
import { keepalivedConfig } from './config.ts';
import { askKnownSites } from './site.ts';

/** The virtual IPs in no subnet of a host, unless the inventory says that they are routed to it. */
function vipsOutside(host: HostView, permanent: readonly Address[]): readonly string[] {
  if (host.setting(keepalivedSettings, 'keepalived_interface') !== undefined) return [];
  const network = host.setting(joinSettings, 'rabbit_cluster_network');
  return allVips(lazyVarsOf<KeepalivedVars>(host, keepalivedSettings)).filter(
    (vip) =>
      !vip.endsWith('/32') &&
      addressesNear(vip, permanent).length === 0 &&
      !(network && sharesNetwork(network, vip)),
  );
}

const outsideText = ({ name }: HostView, vip: string) =>
  `the virtual IP ${vip} is in no subnet of ${name}, so clients may not reach it: correct the address. If it is routed to the proxies, write ${withoutPrefix(vip)}/32, or set keepalived_interface`;

/** A virtual IP that is deployed may have clients, so it gets only a warning. */
export const reachableVips: Gate = {
  name: 'clients can reach the new virtual IPs',
  at: ['preflight'],
  async check(context) {
    // A task of the user may still set up the network.
    const hosts = context.followsOwnTasks?.() ? [] : context.next.filter(managesKeepalived);
    const networks = await askProxyNetworks(context, hosts);
    const deployed = vipDevices([...networks.values()].flatMap(({ lines }) => lines));
    return hosts.flatMap((host) => {
      const network = networks.get(host.name);
      return (network ? vipsOutside(host, network.permanent) : [])
        .filter((vip) => !deployed.has(withoutPrefix(vip)))
        .map((vip) => outsideText(host, vip));
    });
  },
};

/** Warns if the configuration that a host is about to get has an interface that does not fit its addresses. */
export const warnOfMisplacedVip: Step<KeepalivedVars> = async (context) => {
  const networks = await askProxyNetworks(context, context.hosts);
  for (const host of context.hosts) {
    const { permanent = [] } = networks.get(host.name) ?? {};
    const isGiven = host.vars.keepalived_interface !== undefined;
    if (networks.has(host.name))
      for (const vip of vipsOutside(host, permanent)) context.warn(outsideText(host, vip));
    const hasChoice = isGiven || permanent.some((each) => each.interface !== permanent[0]?.interface);
    const site = hasChoice && (await askKnownSites(context))(host);
    if (!site) continue;
    const lines = vrrpLines(keepalivedConfig(host.vars, site));
    for (const text of networkFaults(host, { permanent, lines })) context.warn(text);
  }
  return () => [];
};

/** Proxies in different networks would not hear each other, and each would take the virtual IP. */
export const sameVrrpNetwork: Gate = {
  name: 'each proxy is in the subnet of the virtual IP',
  at: ['preflight'],
  async check(context) {
    const hosts = context.next.filter(managesKeepalived);
    // A task of the user may still set up the network.
    if (hosts.length === 0 || context.followsOwnTasks?.()) return [];
    const [proxies, networks] = await Promise.all([
      withClusterAddresses(context, context.playHosts, 'ssh'),
      askProxyNetworks(context, context.playHosts),
    ]);
    const inVipSubnet = vrrpAddresses(proxies, networks);
    if (inVipSubnet === undefined) return [];
    const reasons = hosts.flatMap((host) => {
      const network = networks.get(host.name);
      const isUnicast = host.setting(keepalivedSettings, 'keepalived_unicast');
      const isDeclared = !isUnicast && host.setting(keepalivedSettings, 'keepalived_interface') !== undefined;
      if (network === undefined || isDeclared || addressForVip(firstVip(host), host, network)) return [];
      return `${host.name} has no address in the subnet of the virtual IP ${firstVip(host)}, unlike another proxy: connect it to that network, or exclude it with --limit`;
    });
    // It throws for a peer whose address is unknown.
    if (
      reasons.length === 0 &&
      hosts.some(({ setting }) => setting(keepalivedSettings, 'keepalived_unicast'))
    )
      proxies.forEach(inVipSubnet);
    return reasons;
  },
};
