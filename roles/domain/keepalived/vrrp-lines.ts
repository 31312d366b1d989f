import { defineFact, sh } from '../../../lib/index.ts';

/** The lines of keepalived.conf that decide whether proxies accept each other's advertisements. Addresses are peers or virtual IPs. */
const SHARED =
  /^ *(vrrp_instance |interface |virtual_router_id |advert_int |unicast_src_ip |[0-9]+[.][0-9]+[.])/;

/** The unicast peer of a proxy that has no other. Every host has this address, and it is no virtual IP. */
export const NO_PEER = '127.0.0.1';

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
 * Whether a reload releases this virtual IP until the next election. Keepalived treats an instance with another router id, or
 * one that switches between multicast and unicast, as a new instance.
 */
export function needsElection(vip: string, before: readonly string[], after: readonly string[]): boolean {
  const [from, to] = [identityOf(vip, before), identityOf(vip, after)];
  return from !== undefined && to !== undefined && from !== to;
}

function identityOf(vip: string, lines: readonly string[]): string | undefined {
  for (const instance of lines.join('\n').split(/^vrrp_instance /m)) {
    const id = routerIds(instance.split('\n')).get(vip);
    if (id !== undefined) return `${id} ${/^unicast_src_ip /m.test(instance) ? 'unicast' : 'multicast'}`;
  }
  return undefined;
}
