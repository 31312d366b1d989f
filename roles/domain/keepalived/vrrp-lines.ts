import { defineFact, sh } from '../../../lib/index.ts';

/** The lines of keepalived.conf that decide whether proxies accept each other's advertisements. Addresses are peers or virtual IPs. */
const SHARED =
  /^ *(vrrp_instance |interface |virtual_router_id |advert_int |unicast_src_ip |[0-9]+[.][0-9]+[.])/;

/** The unicast peer of a proxy that has no other. Every host has this address, and it is no virtual IP. */
export const NO_PEER = '127.0.0.1';

/** The line of `track_interface`, whose comment has the cluster address for adopt.ts. */
export const trackedLine = (device: string, address: string): string =>
  `${device} # cluster address ${address}`;
export const TRACKED_ADDRESS = /# cluster address (\S+)$/m;

export function vrrpLines(config: string): readonly string[] {
  return config
    .split('\n')
    .filter((line) => SHARED.test(line))
    .map((line) => line.trim());
}

export const askVrrpLines = defineFact<readonly string[]>({
  name: 'VRRP settings in keepalived.conf',
  script: sh`grep -sE ${SHARED.source} /etc/keepalived/keepalived.conf || :`,
  parse: ({ stdout }) => vrrpLines(stdout),
});

/** The interface of each virtual IP in these lines. */
export function vipDevices(lines: readonly string[]): ReadonlyMap<string, string> {
  const found = [...lines.join('\n').matchAll(/^([\d.]+)\S* dev (\S+)/gm)];
  return new Map(found.map(([, vip = '', device = '']) => [vip, device]));
}

/** The value of a keyword in the first instance. */
export function vrrpValue(
  lines: readonly string[],
  keyword: 'interface' | 'unicast_src_ip',
): string | undefined {
  return lines.find((line) => line.startsWith(`${keyword} `))?.split(/ +/)[1];
}

/** The virtual router id of each address in these lines. */
export function routerIds(lines: readonly string[]): ReadonlyMap<string, string> {
  const ids = new Map<string, string>();
  let id = '';
  for (const line of lines) {
    id = /^virtual_router_id +(\d+)/.exec(line)?.[1] ?? id;
    const [address] = /^[\d.]+/.exec(line) ?? [];
    if (address !== undefined && address !== NO_PEER) ids.set(address, id);
  }
  return ids;
}

/**
 * Whether a reload releases this virtual IP until the next election. Keepalived treats an instance with another router id,
 * another unicast source, or with multicast another interface, as a new instance.
 */
export function needsElection(vip: string, before: readonly string[], after: readonly string[]): boolean {
  const [from, to] = [identityOf(vip, before), identityOf(vip, after)];
  return from !== undefined && to !== undefined && from !== to;
}

function identityOf(vip: string, lines: readonly string[]): string | undefined {
  for (const instance of lines.join('\n').split(/^vrrp_instance /m)) {
    const own = instance.split('\n');
    const id = routerIds(own).get(vip);
    if (id !== undefined) return `${id} ${vrrpValue(own, 'unicast_src_ip') ?? vrrpValue(own, 'interface')}`;
  }
  return undefined;
}
