import type { HostView } from '../../../lib/index.ts';
import { rootName } from '../certificates/roots.ts';
import type { Addressed } from '../cluster-address/resolve.ts';
import { bracketed } from '../haproxy/names.ts';
import { brokerPorts, type ClientPort, chainsOf, proxyPorts } from '../routes/client-ports.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import { hasPrivatePorts, isListed } from '../settings/rabbitmq/listeners.ts';

/** How to connect to the cluster, according to the inventory. It contains no password. */
export interface ConnectionInfo {
  readonly clientUrls: readonly string[];
  readonly managementUrls: readonly string[];
  /** The administrator. */
  readonly user: string;
  /** What AMQP clients need for TLS. Missing if no URL has TLS. */
  readonly tls?: {
    /** The names of the roots to trust. Empty if the certificates can't be read. */
    readonly roots: readonly string[];
    readonly needsClientCertificate: boolean;
  };
}

/** Prefers the virtual IPs, then the proxies' addresses, then the brokers' addresses. Undefined without brokers. */
export function connectionInfo(
  brokers: readonly HostView[],
  proxies: readonly HostView[],
  addressed: Addressed = (host) => host,
): ConnectionInfo | undefined {
  const user = brokers[0]?.setting(joinSettings, 'rabbit_admin_user');
  if (user === undefined) return undefined;
  const portsOf = (protocol: ClientPort['protocol'], hosts: readonly HostView[]) => {
    const fronts = proxies
      .flatMap((proxy) => proxyPorts(proxy, brokers))
      .filter((each) => each.protocol === protocol);
    return fronts.length > 0 ? fronts : hosts.flatMap((host) => brokerPorts(host, protocol));
  };
  const clients = portsOf('amqp', brokers);
  const managed = brokers
    .filter((host) => isListed(host, 'management'))
    .map((host) => (hasPrivatePorts(host) ? addressed(host) : host));
  const secured = clients.flatMap(({ tls }) => tls ?? []);
  const tls = {
    roots: [...new Set(secured.flatMap(chainsOf).map(rootName))],
    needsClientCertificate: secured.some((each) => each.needsClientCertificate),
  };
  return {
    user,
    clientUrls: urlsOf('amqp', clients),
    managementUrls: urlsOf('http', portsOf('management', managed)),
    ...(secured.length > 0 && { tls }),
  };
}

/** The lines of a report, aligned with the lines of status.ts. */
export function connectionLines({
  clientUrls,
  managementUrls,
  user,
  tls,
}: ConnectionInfo): readonly string[] {
  const needs = [
    ...(tls?.roots.length ? [`trust ${tls.roots.join(' and ')}`] : []),
    ...(tls?.needsClientCertificate ? ['present a client certificate'] : []),
  ];
  return [
    `connect  clients: ${clientUrls.join(', ')}`,
    ...(needs.length > 0 ? [`connect  TLS: ${needs.join(', and ')}`] : []),
    `connect  management UI: ${managementUrls.join(', ') || 'none; add rabbitmq_management to rabbit_plugins'}`,
    `connect  user: ${user}, with the password in rabbit_admin_password`,
  ];
}

function urlsOf(scheme: string, ports: readonly ClientPort[]): readonly string[] {
  const urls = ports.flatMap(({ addresses, port, tls }) =>
    addresses.map((address) => `${scheme}${tls ? 's' : ''}://${bracketed(address)}:${port}`),
  );
  return [...new Set(urls)];
}
