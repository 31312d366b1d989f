import type { GateContext, HostView } from '../../lib/index.ts';
import { askSections, type Section } from '../domain/haproxy/facts/sections.ts';
import { serverName } from '../domain/haproxy/names.ts';
import { serviceLink } from '../domain/haproxy/services.ts';
import { pluginListeners, portOf } from '../domain/settings/rabbitmq/listeners.ts';

/** Why the proxies would lose a plugin of these brokers with their restarts. They change only after the brokers. */
export async function servicesCutOff(
  { query }: Pick<GateContext, 'query'>,
  brokers: readonly HostView[],
  proxies: readonly HostView[],
): Promise<readonly string[]> {
  const found = await query([...new Set(proxies)], askSections);
  const reasons = brokers.flatMap((host) =>
    [...found.values()].flat().map((section) => cutOff(section, host)),
  );
  return [...new Set(reasons.filter((reason) => reason !== undefined))];
}

function cutOff({ service, links }: Section, broker: HostView): string | undefined {
  const link = links.get(serverName(broker.name));
  if (link === undefined) return undefined;
  const wanted = serviceLink(service, broker);
  if (wanted === undefined || !pluginListeners(broker, service).tcp.flatMap(portOf).includes(link.port))
    return `rabbitmq_${service} would no longer listen on port ${link.port}, which the proxies use. ${service === 'management' ? withoutPorts(service) : 'First run this with the new listener before the old one in rabbit_config_settings, then remove the old one'}`;
  return wanted.proxyProtocol === link.proxyProtocol
    ? undefined
    : `${service}.proxy_protocol changes, and the proxies can't follow one broker at a time. ${withoutPorts(service)}`;
}

function withoutPorts(service: string): string {
  return `First run this with the old value, and without haproxy_${service}_port and haproxy_${service}_tls_port; their clients are disconnected. Then set them and the new value`;
}
