import type { HostView, StepContext } from '../../lib/index.ts';
import { keepalivedLinks } from '../domain/keepalived/networkd.ts';
import { askProxyNetworks, networkFaults } from '../domain/keepalived/vrrp-network.ts';
import { managesKeepalived } from '../domain/settings/keepalived.ts';

/** A note about the proxies that lose their virtual IPs when systemd-networkd restarts. */
export async function networkdNotes(
  context: Pick<StepContext<unknown>, 'query'>,
  proxies: readonly HostView[],
): Promise<readonly string[]> {
  const links = await keepalivedLinks(context, proxies.filter(managesKeepalived));
  const hosts = [...links].flatMap(([host, { keepsAddresses }]) => (keepsAddresses ? [] : host));
  if (hosts.length === 0) return [];
  return [
    `${hosts.join(', ')}: a restart of systemd-networkd, as after an update, can remove the virtual IP and disconnect its clients; run ts-play site.ts`,
  ];
}

/** Compares the deployed VRRP settings with the addresses of the proxies. */
export async function vrrpOf(context: Pick<StepContext<unknown>, 'query'>, all: readonly HostView[]) {
  const proxies = all.filter(managesKeepalived);
  const networks = await askProxyNetworks(context, proxies);
  const faults = proxies.flatMap((host) => {
    const network = networks.get(host.name);
    return network ? networkFaults(host, network) : [];
  });
  return { proxies, faults };
}
