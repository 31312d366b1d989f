import type { HostView } from '../../../lib/index.ts';
import { haproxySettings } from '../settings/haproxy.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';

/** The name of the backend with all brokers, as the runtime socket and the stats page show it. */
export const BACKEND = 'rabbitmq_cluster';

/** What the proxies can offer besides AMQP. Each is the plugin `rabbitmq_NAME` of the brokers. */
export const SERVICES = ['mqtt', 'stomp', 'stream', 'management'] as const;

export type Service = (typeof SERVICES)[number];

/** The name of a service's frontend and backend. */
export function backendOf(service: Service): string {
  return `${BACKEND}-${service}`;
}

export function isServiceBackend(name: string): boolean {
  return SERVICES.some((service) => backendOf(service) === name);
}

/** An extended regular expression for {@link BACKEND} and the backends of all services. It has two groups. */
export const OWN_BACKENDS = `${BACKEND}(-(${SERVICES.join('|')}))?`;

/** The name of a broker's server in HAProxy, made from its inventory name. */
export function serverName(name: string): string {
  return name.replaceAll(/[^A-Za-z0-9_.-]/g, '_');
}

/** An address as it is written before a port: IPv6 in brackets. */
export function bracketed(address: string): string {
  return address.includes(':') ? `[${address}]` : address;
}

/** The address at which proxies and clients reach a broker. */
export function clientAddress(broker: Pick<HostView, 'address' | 'setting'>): string {
  return (
    broker.setting(haproxySettings, 'haproxy_backend_address') ??
    broker.setting(joinSettings, 'rabbit_cluster_address') ??
    broker.address
  );
}
