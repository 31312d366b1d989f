import type { HostView } from '../../../lib/index.ts';
import type { Addressed } from '../cluster-address/resolve.ts';
import { listensOn, servedAddresses } from '../haproxy/facts/greeting.ts';
import { frontsOf } from '../haproxy/fronts.ts';
import { bracketed } from '../haproxy/names.ts';
import { virtualAddresses } from '../keepalived/instances.ts';
import { haproxySettings } from '../settings/haproxy.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import {
  addressOf,
  amqpListening,
  hasPrivatePorts,
  isListed,
  type Listening,
  pluginListeners,
  portOf,
} from '../settings/rabbitmq/listeners.ts';

/** How to connect to the cluster, according to the inventory. It contains no password. */
export interface ConnectionInfo {
  readonly clientUrls: readonly string[];
  readonly managementUrls: readonly string[];
  /** The administrator. */
  readonly user: string;
}

/** Prefers the virtual IPs, then the proxies' addresses, then the brokers' addresses. Undefined without brokers. */
export function connectionInfo(
  brokers: readonly HostView[],
  proxies: readonly HostView[],
  addressed: Addressed = (host) => host,
): ConnectionInfo | undefined {
  const user = brokers[0]?.setting(joinSettings, 'rabbit_admin_user');
  if (user === undefined) return undefined;
  const clients = proxyUrls(proxies, 'amqp', 'amqp');
  const management = proxyUrls(proxies, 'management', 'http');
  return {
    user,
    clientUrls:
      clients.length > 0 ? clients : brokers.flatMap((host) => brokerUrls(host, amqpListening(host), 'amqp')),
    managementUrls:
      management.length > 0
        ? management
        : brokers
            .filter((host) => isListed(host, 'management'))
            .map((host) => (hasPrivatePorts(host) ? addressed(host) : host))
            .flatMap((host) => brokerUrls(host, pluginListeners(host, 'management'), 'http')),
  };
}

/** The lines of a report, aligned with the lines of status.ts. */
export function connectionLines({ clientUrls, managementUrls, user }: ConnectionInfo): readonly string[] {
  return [
    `connect  clients: ${clientUrls.join(', ')}`,
    `connect  management UI: ${managementUrls.join(', ') || 'none; add rabbitmq_management to rabbit_plugins'}`,
    `connect  user: ${user}, with the password in rabbit_admin_password`,
  ];
}

function proxyUrls(proxies: readonly HostView[], protocol: string, scheme: string): readonly string[] {
  const urls = proxies.flatMap((proxy) =>
    frontsOf(proxy)
      .filter((front) => front.protocol === protocol)
      .flatMap(({ port, tls }) => addressesOf(proxy).map((address) => urlOf(scheme, tls, address, port))),
  );
  return [...new Set(urls)];
}

function addressesOf(proxy: HostView): readonly string[] {
  const virtual = servedAddresses(proxy, virtualAddresses([proxy]));
  if (virtual.length > 0) return virtual;
  if (listensOn(proxy, proxy.address)) return [proxy.address];
  const listed = proxy.setting(haproxySettings, 'haproxy_front_addresses');
  return listed.length > 0 ? listed : [proxy.setting(haproxySettings, 'haproxy_front_bind')];
}

function brokerUrls(host: HostView, { tcp, ssl }: Listening, scheme: string): readonly string[] {
  return [...tcp, ...ssl].flatMap((listener) => {
    const bound = addressOf(listener);
    const address = ['', '0.0.0.0', '::'].includes(bound) ? host.address : bound;
    return portOf(listener).map((port) => urlOf(scheme, ssl.includes(listener), address, port));
  });
}

function urlOf(scheme: string, hasTls: boolean, address: string, port: number): string {
  return `${scheme}${hasTls ? 's' : ''}://${bracketed(address)}:${port}`;
}
