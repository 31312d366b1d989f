import { TRACKED_ADDRESS } from '../../domain/keepalived/vrrp-lines.ts';
import type { Line } from '../render.ts';
import type { Seen } from '../seen.ts';
import type { Front } from './facts.ts';
import { serverAddresses } from './haproxy.ts';
import { expressHaproxy } from './unmanaged-haproxy.ts';

/** The broker that has an address or a name, as a proxy resolves it. */
export function brokerAt(address: string, proxy: string, seen: Seen): string | undefined {
  const resolved = seen.fronts.get(proxy)?.resolved.get(address) ?? [];
  const has = (host: string) => {
    const name = seen.brokers.get(host)?.node.replace(/^.*@/, '');
    const given = seen.hosts.find((each) => each.name === host)?.inventoryVars['ansible_host'];
    const own = seen.installations.get(host)?.addresses ?? [];
    return [address, ...resolved].some((each) => [host, name, given, ...own].includes(each));
  };
  return seen.brokers.keys().find(has);
}

/** Returns a function for the address at which HAProxy reaches a broker, if it is not the one of the inventory. */
export function backendAddresses(seen: Seen): (host: string) => readonly Line[] {
  const written = new Map<string, string>();
  for (const [proxy, { haproxy }] of seen.fronts)
    for (const [host, address] of haproxy ? serversOf(haproxy, proxy, seen) : [])
      if (!written.has(host)) written.set(host, address);
  return (host) => {
    const value = written.get(host);
    const keepalived = seen.fronts.get(host)?.keepalived;
    const [own] = keepalived?.isOwn ? clusterAddress(host, keepalived, seen) : [];
    const known = own?.value ?? sshAddress(host, seen);
    return value === undefined || value === known
      ? []
      : [{ name: 'haproxy_backend_address', value, from: 'haproxy.cfg of the proxies' }];
  };
}

/** The cluster address in a proxy's keepalived.conf, if it is not the address in the inventory. */
export function clusterAddress(host: string, { text, config }: Front, seen: Seen): readonly Line[] {
  const [own = ''] = text.split('\n# From keepalived_extra_config.');
  const [, value] = TRACKED_ADDRESS.exec(own) ?? /^ *unicast_src_ip (\S+)/m.exec(own) ?? [];
  return value === undefined || value === sshAddress(host, seen)
    ? []
    : [{ name: 'rabbit_cluster_address', value, from: config }];
}

function sshAddress(host: string, { hosts }: Seen): unknown {
  return hosts.find(({ name }) => name === host)?.inventoryVars['ansible_host'] ?? host;
}

/** The addresses of the brokers in a proxy's configuration, by host. */
function serversOf({ isOwn, text }: Front, proxy: string, seen: Seen): Iterable<readonly [string, string]> {
  if (isOwn) return serverAddresses(text);
  const { servers } = expressHaproxy(text, (address) => brokerAt(address, proxy, seen) !== undefined);
  return servers.flatMap(({ address }) => {
    const host = brokerAt(address, proxy, seen);
    return host === undefined ? [] : [[host, address] as const];
  });
}
