// How a client reaches each port, according to the inventory. The printed URLs, the client check and the gates all use this.

import type { X509Certificate } from 'node:crypto';
import type { HostView } from '../../../lib/index.ts';
import { asChains, type Chain, certificatesIn, type Pem, readPem } from '../certificates/pem.ts';
import { attempt } from '../errors.ts';
import { listensOn, servedAddresses } from '../haproxy/facts/greeting.ts';
import { type Front, frontsOf } from '../haproxy/fronts.ts';
import { proxyPem } from '../haproxy/pem.ts';
import { virtualAddresses } from '../keepalived/instances.ts';
import { bindAddressesOf, haproxySettings } from '../settings/haproxy.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import { addressOf, amqpListening, pluginListeners, portOf } from '../settings/rabbitmq/listeners.ts';
import { wantedListeners } from './listeners.ts';

export interface ClientPort extends Pick<Front, 'protocol' | 'port'> {
  /** The addresses to give to clients. */
  readonly addresses: readonly string[];
  readonly tls?: Tls;
}

export interface Tls {
  /** Who presents the certificate. With passthrough, these are the brokers. */
  readonly endsAt: 'proxy' | 'broker';
  readonly servers: readonly HostView[];
  readonly needsClientCertificate: boolean;
}

/** The ports of a proxy. @param backends the brokers behind it */
export function proxyPorts(proxy: HostView, backends: readonly HostView[]): readonly ClientPort[] {
  const [addresses, passed] = [addressesOf(proxy), passedThrough(proxy, backends)];
  return frontsOf(proxy).map(({ protocol, port, tls }): ClientPort => {
    const common = { protocol, port, addresses };
    if (tls) return { ...common, tls: { endsAt: 'proxy', servers: [proxy], needsClientCertificate: false } };
    // The proxies connect to the plugins without TLS.
    return protocol === 'amqp' && passed.length > 0 ? { ...common, tls: tlsOf(passed, protocol) } : common;
  });
}

/** A broker's own ports for one protocol. */
export function brokerPorts(broker: HostView, protocol: Front['protocol']): readonly ClientPort[] {
  const { tcp, ssl } = protocol === 'amqp' ? amqpListening(broker) : pluginListeners(broker, protocol);
  return [...tcp, ...ssl].flatMap((listener) => {
    const bound = addressOf(listener);
    const addresses = [['', '0.0.0.0', '::'].includes(bound) ? broker.address : bound];
    const tls = ssl.includes(listener) && { tls: tlsOf([broker], protocol) };
    return portOf(listener).map((port) => ({ protocol, port, addresses, ...tls }));
  });
}

/** Those of the brokers behind a proxy to which it passes its clients' TLS through. */
export function passedThrough(proxy: HostView, backends: readonly HostView[]): readonly HostView[] {
  const port = proxy.setting(haproxySettings, 'haproxy_backend_port');
  return backends.filter((broker) => wantedListeners(broker).tlsPorts.includes(port));
}

/** The chain of each server. Empty unless all are known: status.ts also works without the files and the vault. */
export function chainsOf({ endsAt, servers }: Pick<Tls, 'endsAt' | 'servers'>): readonly Chain[] {
  const chains = servers.flatMap((host) => {
    const files = attempt(() => (endsAt === 'proxy' ? proxyFiles(host) : brokerFiles(host))) ?? [];
    return asChains(attempt(() => files.flatMap(certificatesIn)) ?? []);
  });
  return chains.length === servers.length ? chains : [];
}

/** The file with a proxy's certificate and key, if it has one. @throws PlayError `input` */
export function proxyFiles({ setting }: HostView): readonly Pem[] {
  const pem = proxyPem(
    setting(haproxySettings, 'haproxy_tls_pem'),
    setting(haproxySettings, 'haproxy_tls_pem_file'),
  );
  return pem ? [pem] : [];
}

/** A broker's certificate, and the authorities from which it completes its chain. @throws PlayError `input` */
export function brokerFiles(broker: HostView): readonly Pem[] {
  const own = fileOf(broker, 'rabbit_config_tls_certificate');
  return own.length > 0 ? [...own, ...fileOf(broker, 'rabbit_config_tls_ca')] : [];
}

/** The certificates in `rabbit_config_tls_ca` of these brokers, as far as they can be read. */
export function authoritiesOf(brokers: readonly HostView[]): readonly X509Certificate[] {
  return brokers.flatMap(
    (each) => attempt(() => fileOf(each, 'rabbit_config_tls_ca').flatMap(certificatesIn)) ?? [],
  );
}

function fileOf(
  { setting }: HostView,
  variable: `rabbit_config_tls_${'certificate' | 'ca'}`,
): readonly Pem[] {
  const path = setting(configSettings, variable);
  return path === undefined ? [] : [readPem(variable, path)];
}

function tlsOf(servers: readonly HostView[], protocol: Front['protocol']): Tls {
  // The management plugin has TLS options of its own.
  const key = `${protocol === 'management' ? 'management.ssl' : 'ssl_options'}.fail_if_no_peer_cert`;
  const needsClientCertificate = servers.some(
    ({ setting }) =>
      setting(configSettings, 'rabbit_config_settings')[key] === 'true' ||
      (protocol !== 'management' && setting(configSettings, 'rabbit_config_tls_clients') === 'require'),
  );
  return { endsAt: 'broker', servers, needsClientCertificate };
}

/** Prefers the virtual IPs to the proxy's own addresses. */
function addressesOf(proxy: HostView): readonly string[] {
  const virtual = servedAddresses(proxy, virtualAddresses([proxy]));
  if (virtual.length > 0) return virtual;
  return listensOn(proxy, proxy.address) ? [proxy.address] : bindAddressesOf(proxy);
}
