import { type HostView, PlayError, type StepContext } from '../../../lib/index.ts';
import { listensOn, servedAddresses } from '../haproxy/facts/greeting.ts';
import { virtualAddresses } from '../keepalived/instances.ts';
import { chainsOf, proxyPorts, type Tls } from '../routes/client-ports.ts';
import { clientsSettings } from '../settings/clients.ts';
import { backendsOf, managesHaproxy } from '../settings/haproxy.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import type { Login, Target } from './visits.ts';

/** A port for clients, and the proxies that may answer there. */
export interface Way extends Target {
  readonly proxies: readonly [HostView, ...HostView[]];
}

/** All ports at the virtual addresses, and at the own addresses of `direct`: that is the way after a failover. */
export function waysOf(
  groups: Pick<StepContext<unknown>, 'group'>,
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
    proxyPorts(all[0], backendsOf(all[0], groups)).map(({ protocol, port, tls }) => ({
      address,
      port,
      protocol,
      proxies: all,
      ...(tls?.endsAt === 'proxy'
        ? { tls: { certificates: leavesOf({ ...tls, servers: all }), mayRefuse: !all.every(managesHaproxy) } }
        : tls?.needsClientCertificate && { needsCertificate: true }),
    })),
  );
}

/** The certificates that these servers should present, as for a {@link Target}. */
export function leavesOf(tls: Pick<Tls, 'endsAt' | 'servers'>): readonly string[] {
  return [...new Set(chainsOf(tls).map(([own]) => own.raw.toString('base64')))];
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
