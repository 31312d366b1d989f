import { type HostView, PlayError } from '../../../lib/index.ts';
import { attempt, certificatesIn, type Pem, readPem } from '../certificates/pem.ts';
import { listensOn, servedAddresses } from '../haproxy/facts/greeting.ts';
import { frontsOf } from '../haproxy/fronts.ts';
import { proxyPem } from '../haproxy/pem.ts';
import { virtualAddresses } from '../keepalived/instances.ts';
import { clientsSettings } from '../settings/clients.ts';
import { haproxySettings, managesHaproxy } from '../settings/haproxy.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import type { Login, Target } from './visits.ts';

/** A port for clients, and the proxies that may answer there. */
export interface Way extends Target {
  readonly proxies: readonly [HostView, ...HostView[]];
}

/** All ports at the virtual addresses, and at the own addresses of `direct`: that is the way after a failover. */
export function waysOf(
  proxies: readonly HostView[],
  direct: readonly HostView[],
  only?: readonly string[],
): readonly Way[] {
  const holders = new Map<string, Way['proxies']>();
  for (const proxy of proxies) {
    const own = direct.includes(proxy) && listensOn(proxy, proxy.address) ? [proxy.address] : [];
    const vips = servedAddresses(proxy, virtualAddresses([proxy])).filter(
      (vip) => only?.includes(vip) ?? true,
    );
    for (const address of [...vips, ...own])
      holders.set(address, [...(holders.get(address) ?? []), proxy] as Way['proxies']);
  }
  return [...holders].flatMap(([address, all]) =>
    frontsOf(all[0]).map(({ protocol, port, tls }) => ({
      address,
      port,
      protocol,
      proxies: all,
      ...(tls && { tls: { certificates: leavesOf(all, pemOfProxy), mayRefuse: !all.every(managesHaproxy) } }),
    })),
  );
}

/** The certificates that these brokers should serve. */
export function certificatesOf(brokers: readonly HostView[]): readonly string[] {
  return leavesOf(brokers, ({ setting }) => {
    const path = setting(configSettings, 'rabbit_config_tls_certificate');
    return path === undefined ? undefined : readPem('rabbit_config_tls_certificate', path);
  });
}

function pemOfProxy({ setting }: HostView): Pem | undefined {
  return proxyPem(
    setting(haproxySettings, 'haproxy_tls_pem'),
    setting(haproxySettings, 'haproxy_tls_pem_file'),
  );
}

/** Empty unless all are known: status.ts also works without the files and the vault. */
function leavesOf(hosts: readonly HostView[], pemOf: (host: HostView) => Pem | undefined): readonly string[] {
  const leaves = hosts.flatMap((host) => {
    const pem = attempt(() => pemOf(host));
    return (pem && attempt(() => certificatesIn(pem)[0].raw.toString('base64'))) ?? [];
  });
  return leaves.length === hosts.length ? [...new Set(leaves)] : [];
}

/** The login that a broker uses; undefined if none is wanted; or why there is none. */
export function loginOf({ setting }: HostView): Login | string | undefined {
  if (!setting(clientsSettings, 'rabbit_clients_login')) return undefined;
  const chosen = setting(clientsSettings, 'rabbit_clients_user');
  const isAdministrator = chosen === undefined;
  const variable = isAdministrator ? 'rabbit_admin_password' : 'rabbit_clients_password';
  try {
    const password = isAdministrator
      ? setting(joinSettings, 'rabbit_admin_password')
      : setting(clientsSettings, 'rabbit_clients_password');
    if (!password?.reveal()) return `${variable} is not set`;
    return { user: chosen ?? setting(joinSettings, 'rabbit_admin_user'), password, isAdministrator };
  } catch (thrown) {
    if (thrown instanceof PlayError) return `${variable} can't be read: ${thrown.what}`;
    throw thrown;
  }
}
