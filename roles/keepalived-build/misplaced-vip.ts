import type { Gate, Step } from '../../lib/index.ts';
import { withClusterAddresses } from '../domain/cluster-address/resolve.ts';
import { sharesNetwork } from '../domain/keepalived/addresses.ts';
import { networkFaults } from '../domain/keepalived/network-faults.ts';
import { vrrpLines } from '../domain/keepalived/vrrp-lines.ts';
import {
  addressesNear,
  addressForVip,
  askProxyNetworks,
  firstVip,
  vrrpAddresses,
} from '../domain/keepalived/vrrp-network.ts';
import { type KeepalivedVars, keepalivedSettings, managesKeepalived } from '../domain/settings/keepalived.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { keepalivedConfig } from './config.ts';
import { askKnownSites } from './site.ts';

/** Warns if the configuration that a host is about to get has an interface that does not fit its addresses. */
export const warnOfMisplacedVip: Step<KeepalivedVars> = async (context) => {
  const networks = await askProxyNetworks(context, context.hosts);
  for (const host of context.hosts) {
    const { permanent = [] } = networks.get(host.name) ?? {};
    const [vip, network] = [firstVip(host), host.setting(joinSettings, 'rabbit_cluster_network')];
    const isGiven = host.vars.keepalived_interface !== undefined;
    // An address with the prefix 32 is routed to the host, so it needs no subnet.
    const isOutside =
      network &&
      !isGiven &&
      !vip.endsWith('/32') &&
      addressesNear(vip, permanent).length === 0 &&
      !sharesNetwork(network, vip);
    const hasChoice = isGiven || permanent.some((each) => each.interface !== permanent[0]?.interface);
    const site = (isOutside || hasChoice) && (await askKnownSites(context))(host);
    if (!site) continue;
    const lines = vrrpLines(keepalivedConfig(host.vars, site));
    for (const text of networkFaults(host, { permanent, lines })) context.warn(text);
    if (isOutside)
      context.warn(
        `${host.name} puts the virtual IP ${vip} on ${site.interface}, but it is outside the cluster network ${network}, so clients may not reach it: correct keepalived_vips, or set keepalived_interface`,
      );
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
