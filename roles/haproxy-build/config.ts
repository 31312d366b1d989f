import { type HostView, inputError, type Secret, secret } from '../../lib/index.ts';
import { haproxyWord } from '../domain/formats.ts';
import { frontsIn, servicesOf } from '../domain/haproxy/fronts.ts';
import { BACKEND, backendOf, type Service } from '../domain/haproxy/names.ts';
import { CHROOT, SOCKET } from '../domain/haproxy/paths.ts';
import { type ServiceLink, serviceLink } from '../domain/haproxy/services.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { checkRules } from './check.ts';
import { backendLines, frontLines, serverLines } from './cluster.ts';
import { hardStopAfter } from './hard-stop.ts';
import { monitorSections } from './monitor.ts';

/** Connections reserved for the stats page and health checks, so that a full proxy still answers them. */
const RESERVED_CONNECTIONS = 100;

/**
 * The content of haproxy.cfg. Only the extra sections may contain secrets.
 * @param position how many proxies of the play come before this one
 */
export function haproxyConfig(vars: HaproxyVars, backends: readonly HostView[], position = 0): string {
  const group = haproxyWord(vars.haproxy_group, 'haproxy_group');
  const services = serviceSections(vars, backends);
  return `# Written by ts-play (role haproxy-build): changes made here are lost.
global
    log stdout format short local0 info
    maxconn ${vars.haproxy_maxconn + services.length * vars.haproxy_service_maxconn + RESERVED_CONNECTIONS}
    user ${haproxyWord(vars.haproxy_user, 'haproxy_user')}
    group ${group}
    chroot ${CHROOT}
    stats socket ${SOCKET} user root group ${group} mode 660 level admin expose-fd listeners
    stats timeout 30s
    # After a reload, the old worker runs until its connections end, but no longer than this.
${hardStop(vars, position)}

defaults
    log global
    mode tcp
    option tcplog
    option dontlognull
    option redispatch
    retries 3
    timeout connect ${vars.haproxy_timeout_connect}
    timeout client ${vars.haproxy_timeout_client}
    timeout server ${vars.haproxy_timeout_server}
    timeout check ${vars.haproxy_check_timeout}
    # Start even if the name of a broker does not resolve yet.
    default-server init-addr last,libc,none

listen ${BACKEND}
${[...frontLines(vars), ...backendLines(vars, backends)].map((line) => `    ${line}\n`).join('')}
${[...services, ...monitorSections(vars)].join('\n')}${extra(vars)}`;
}

/** On further proxies, a comment has the value of the variable, so that it can be read from the file. */
function hardStop(vars: HaproxyVars, position: number): string {
  const time = hardStopAfter(vars, position);
  const { haproxy_hard_stop_after: first } = vars;
  const comment = time === first ? '' : `    # haproxy_hard_stop_after: ${first}\n`;
  return `${comment}    hard-stop-after ${time}`;
}

/** The sections of others, as they were given. */
function extra({ haproxy_extra_config: text }: HaproxyVars): string {
  return text === undefined ? '' : `\n# From haproxy_extra_config.\n${text.trimEnd()}\n`;
}

/** The content of users.cfg: the login for the stats page. */
export function haproxyUsers(user: string, password: Secret): Secret {
  return secret`# Written by ts-play (role haproxy-build): changes made here are lost.
userlist stats
    user ${haproxyWord(user, 'haproxy_stats_user')} insecure-password ${haproxyWord(password, 'haproxy_stats_password')}
`;
}

/** The sections for MQTT, STOMP, streams and the management UI. Their servers have the names of those for AMQP. */
function serviceSections(vars: HaproxyVars, backends: readonly HostView[]): readonly string[] {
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
  throw inputError(
    `${first?.name} and ${other.name} have different ports or values of proxy_protocol for rabbitmq_${service}`,
    {
      why: 'the proxies connect to all brokers in the same way',
      next: `give all brokers the same port and PROXY protocol in the lines ${service}.* of rabbit_config_settings`,
    },
  );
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
