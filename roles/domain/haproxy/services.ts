import type { HostView } from '../../../lib/index.ts';
import { backendsOf } from '../settings/haproxy.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import { isLocal, pluginListeners, portOf } from '../settings/rabbitmq/listeners.ts';
import { frontsOf, servicesOf } from './fronts.ts';
import type { Service } from './names.ts';

interface Groups {
  group(name: string): readonly HostView[];
}

/** The proxies that offer a service of this broker. */
export function proxiesFor(service: Service, broker: HostView, groups: Groups): readonly HostView[] {
  return offersOf(broker, groups).flatMap(({ proxy, services }) => (services.includes(service) ? proxy : []));
}

/** The services of a broker that any proxy offers. */
export function servicesBehind(broker: HostView, groups: Groups): readonly Service[] {
  return [...new Set(offersOf(broker, groups).flatMap(({ services }) => services))];
}

/** The plugins that a broker needs for the ports of its proxies. */
export function servicePlugins(broker: HostView, groups: Groups): readonly string[] {
  return servicesBehind(broker, groups).map((service) => `rabbitmq_${service}`);
}

function offersOf(broker: HostView, { group }: Groups) {
  return group(broker.setting(configSettings, 'rabbit_config_proxy_group')).flatMap((proxy) => {
    const services = servicesOf(frontsOf(proxy));
    if (services.length === 0) return [];
    const backends = backendsOf(proxy, { group });
    return backends.some(({ name }) => name === broker.name) ? [{ proxy, services }] : [];
  });
}

/** How a proxy connects to a plugin of a broker. */
export interface ServiceLink {
  readonly port: number;
  readonly proxyProtocol: boolean;
}

/** As the broker's variables have it. Undefined if other hosts can reach the plugin only with TLS, or not at all. */
export function serviceLink(service: Service, broker: HostView): ServiceLink | undefined {
  const [port] = pluginListeners(broker, service).tcp.flatMap((each) => (isLocal(each) ? [] : portOf(each)));
  const lines = broker.setting(configSettings, 'rabbit_config_settings');
  return port === undefined
    ? undefined
    : { port, proxyProtocol: lines[`${service}.proxy_protocol`] === 'true' };
}
