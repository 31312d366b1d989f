// The network of VRRP. A host answers ARP for its addresses on every interface, but Keepalived
// announces a move only on the interface of the virtual IP. On another one, clients wait until their ARP entry expires.
import type { HostView, StepContext } from '../../../lib/index.ts';
import { failedError } from '../errors.ts';
import { keepalivedSettings } from '../settings/keepalived.ts';
import { type Address, sharesNetwork } from './addresses.ts';
import { withoutPrefix } from './deployed.ts';
import { virtualAddresses } from './instances.ts';
import { addressFact } from './vip.ts';
import { askVrrpLines, NO_PEER, vipDevices, vrrpValue } from './vrrp-lines.ts';

/** The addresses of a proxy and its deployed VRRP settings. */
export interface ProxyNetwork {
  /** Without loopback, and without the current and former virtual IPs. */
  readonly permanent: readonly Address[];
  readonly lines: readonly string[];
}

export function firstVip({ setting }: HostView): string {
  return setting(keepalivedSettings, 'keepalived_vips')?.[0] ?? '';
}

/** By host. Hosts that do not answer are missing. */
export async function askProxyNetworks(
  { query }: Pick<StepContext<unknown>, 'query'>,
  hosts: readonly HostView[],
): Promise<ReadonlyMap<string, ProxyNetwork>> {
  if (hosts.length === 0) return new Map();
  const [seen, deployed] = await Promise.all([query(hosts, addressFact), query(hosts, askVrrpLines)]);
  return new Map(
    hosts.flatMap((host) => {
      const lines = deployed.get(host.name) ?? [];
      const vips = [...virtualAddresses([host]), ...vipDevices(lines).keys()];
      const permanent = seen
        .get(host.name)
        ?.filter((each) => each.interface !== 'lo' && !vips.includes(each.address));
      return permanent ? [[host.name, { permanent, lines }]] : [];
    }),
  );
}

/** The unicast peers in the deployed configurations that none of these hosts has as an address. */
export function otherPeers(networks: ReadonlyMap<string, ProxyNetwork>): readonly string[] {
  const all = [...networks.values()];
  const assigned = [NO_PEER, ...all.flatMap(({ permanent }) => permanent.map(({ address }) => address))];
  return [...new Set(all.flatMap(({ lines }) => lines))].filter(
    (line) => /^[\d.]+$/.test(line) && !assigned.includes(line),
  );
}

/** The addresses whose subnet contains a virtual IP, longest prefix first; or else those in the virtual IP's own subnet. */
export function addressesNear(vip: string, addresses: readonly Address[]): readonly Address[] {
  const containing = addresses.filter((each) => isInSubnetOf(each, vip)).sort((a, b) => b.prefix - a.prefix);
  if (containing.length > 0 || !vip.includes('/')) return containing;
  return addresses.filter(({ address }) => sharesNetwork(vip, address));
}

/**
 * The address of a host for a virtual IP. The cluster address is preferred among equal ones.
 * @param host has its cluster address as `address`
 */
export function addressForVip(vip: string, host: HostView, { permanent }: ProxyNetwork): Address | undefined {
  const device = host.setting(keepalivedSettings, 'keepalived_interface');
  const usable = permanent.filter((each) => (device ?? each.interface) === each.interface);
  const near = addressesNear(vip, usable);
  const best = near.length === 0 && device ? usable : near.filter(({ prefix }) => prefix === near[0]?.prefix);
  return best.find(({ address }) => address === host.address) ?? best[0];
}

/**
 * The addresses at which the proxies send and receive VRRP. Undefined if these are their cluster addresses. A proxy that is
 * unreachable or has lost that network keeps its address from the other proxies' configuration.
 * @param proxies have their cluster addresses as `address`
 * @returns a function that throws for a proxy whose address is unknown
 */
export function vrrpAddresses(
  proxies: readonly HostView[],
  networks: ReadonlyMap<string, ProxyNetwork>,
): ((proxy: HostView) => readonly string[]) | undefined {
  const found = new Map<string, Address>();
  for (const proxy of proxies) {
    const network = networks.get(proxy.name);
    const own = network && addressForVip(firstVip(proxy), proxy, network);
    if (own) found.set(proxy.name, own);
  }
  if (proxies.every((proxy) => !found.has(proxy.name) || found.get(proxy.name)?.address === proxy.address))
    return undefined;
  const isInSubnet = (address: string) => found.values().some((each) => isInSubnetOf(each, address));
  const deployed = otherPeers(networks).filter(isInSubnet);
  const missing = proxies.map(({ name }) => name).filter((name) => !found.has(name));
  return (proxy) => {
    const own = found.get(proxy.name);
    if (own) return [own.address];
    const at = missing.indexOf(proxy.name);
    // The peers have the order of the proxies. The last one also stands for proxies that have left since.
    if (deployed.length >= missing.length)
      return deployed.slice(at, at === missing.length - 1 ? undefined : at + 1);
    const ssh = String(proxy.inventoryVars['ansible_host']);
    if (isInSubnet(ssh)) return [ssh];
    throw failedError(`the address of ${proxy.name} in the subnet of the virtual IP is unknown`, {
      next: `bring ${proxy.name} back with an address in that subnet, or move it to the group spares until then`,
    });
  };
}

function isInSubnetOf({ address, prefix }: Address, other: string): boolean {
  return sharesNetwork(`${address}/${prefix}`, withoutPrefix(other));
}

/** What is wrong with the interfaces in a proxy's VRRP settings, each with its remedy. */
export function networkFaults(host: HostView, { permanent, lines }: ProxyNetwork): readonly string[] {
  const remedy = 'run ts-play site.ts';
  const given = host.setting(keepalivedSettings, 'keepalived_interface');
  const faults = virtualAddresses([host]).flatMap((vip) => {
    const used = vipDevices(lines).get(vip);
    const fitting = addressesNear(vip, permanent).map((each) => each.interface);
    if (used === undefined || fitting.length === 0 || fitting.includes(used)) return [];
    return `${host.name} puts the virtual IP ${vip} on ${used}, but that subnet is on ${fitting[0]}, so clients can lose it for a minute after each move: ${given === used ? 'remove keepalived_interface, and ' : ''}${remedy}`;
  });
  const [device, source] = [vrrpValue(lines, 'interface'), vrrpValue(lines, 'unicast_src_ip')];
  const carriers = permanent.filter(({ address }) => address === source).map((each) => each.interface);
  const hasOwnAddress = permanent.some((each) => each.interface === device);
  if (device === undefined || carriers.length === 0 || carriers.includes(device) || !hasOwnAddress)
    return faults;
  return [
    ...faults,
    `${host.name} sends VRRP on ${device} from ${source}, which is on ${carriers[0]}, so with rp_filter=1 several proxies take the virtual IP: ${remedy}`,
  ];
}
