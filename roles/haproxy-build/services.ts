import { type HostView, inputError, PlayError } from '../../lib/index.ts';
import { frontsIn, servicesOf } from '../domain/haproxy/fronts.ts';
import { backendOf, type Service } from '../domain/haproxy/names.ts';
import { type ServiceLink, serviceLink } from '../domain/haproxy/services.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { checkRules } from './check.ts';
import { frontLines, serverLines } from './cluster.ts';

/** The sections for MQTT, STOMP, streams and the management UI. Their servers have the names of those for AMQP. */
export function serviceSections(vars: HaproxyVars, backends: readonly HostView[]): readonly string[] {
  return servicesOf(frontsIn(vars)).flatMap((service) => {
    const link = commonLink(service, backends);
    if (link === undefined) return [];
    // A client of streams connects again until it has the broker that it wants, so HAProxy must offer each broker.
    const balance = service === 'stream' ? 'roundrobin' : vars.haproxy_balance;
    const lines = [
      ...frontLines(
        { ...vars, haproxy_balance: balance, haproxy_maxconn: vars.haproxy_service_maxconn },
        service,
      ),
      // The plugin's port must accept connections, and the broker pass the check for AMQP: the kernel also accepts them for one that
      // hangs. `track` would save that check, but can't follow a server that was added without a reload.
      'option tcp-check',
      `tcp-check connect port ${link.port}`,
      ...checkRules(vars, service),
      ...serverLines(vars, backends, link),
    ];
    return `listen ${backendOf(service)}\n${lines.map((line) => `    ${line}\n`).join('')}`;
  });
}

/** Undefined without brokers. @throws PlayError `input` unless the proxies can connect to all brokers in one way */
function commonLink(service: Service, backends: readonly HostView[]): ServiceLink | undefined {
  const links = backends.map((broker) => ({ name: broker.name, link: reachable(service, broker) }));
  const [first] = links;
  const other = links.find(({ link }) => JSON.stringify(link) !== JSON.stringify(first?.link));
  if (other === undefined) return first?.link;
  throw new PlayError({
    kind: 'input',
    what: `${first?.name} and ${other.name} have different ports or values of proxy_protocol for rabbitmq_${service}`,
    why: 'the proxies connect to all brokers in the same way',
    next: `give all brokers the same port and PROXY protocol in the lines ${service}.* of rabbit_config_settings`,
  });
}

function reachable(service: Service, broker: HostView): ServiceLink {
  const link = serviceLink(service, broker);
  if (link !== undefined) return link;
  const lines =
    service === 'management' ? 'management.tcp.port and management.tcp.ip' : `${service}.listeners.tcp`;
  throw inputError(`the proxies can't reach rabbitmq_${service} on ${broker.name}`, {
    why: 'they connect without TLS, and the plugin has no such listener outside of the loopback address',
    next: `add one with ${lines} in rabbit_config_settings, or remove haproxy_${service}_port and haproxy_${service}_tls_port`,
  });
}
