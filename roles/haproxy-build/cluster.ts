import type { HostView } from '../../lib/index.ts';
import { haproxyWord } from '../domain/formats.ts';
import { type Front, frontsIn } from '../domain/haproxy/fronts.ts';
import { bracketed, clientAddress, serverName } from '../domain/haproxy/names.ts';
import { PEM } from '../domain/haproxy/paths.ts';
import type { ServiceLink } from '../domain/haproxy/services.ts';
import { hasFeature } from '../domain/haproxy/versions.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { checkRules } from './check.ts';

/** The lines for the client side: addresses, ports, connection limit, balancing and TCP keepalive. */
export function frontLines(vars: HaproxyVars, protocol: Front['protocol'] = 'amqp'): readonly string[] {
  const addresses = frontAddresses(vars).map((address) =>
    bracketed(haproxyWord(address, 'haproxy_front_bind')),
  );
  const ssl = ` ssl crt ${PEM} ssl-min-ver ${vars.haproxy_tls_min_version}`;
  const usual = [`idle ${vars.haproxy_keepalive_idle}`, 'intvl 10s', 'cnt 6'];
  // Brokers drop the connections of a paused proxy. Afterwards, only a probe tells the proxy to close its idle clients.
  const toBrokers = ['idle 3s', 'intvl 3s', 'cnt 40'];
  return [
    // With `transparent`, a reset still reaches the clients after the host has released the virtual IP.
    ...frontsIn(vars)
      .filter((front) => front.protocol === protocol)
      .flatMap(({ port, tls }) =>
        addresses.map((address) => `bind ${address}:${port}${tls ? ssl : ''} transparent`),
      ),
    `maxconn ${vars.haproxy_maxconn}`,
    `balance ${vars.haproxy_balance}`,
    // The kernel's default is two hours of idle time before the first probe.
    ...['cli', 'srv'].flatMap((side) => [
      `option ${side}tcpka`,
      ...(hasFeature(vars, 'clitcpka-idle')
        ? (side === 'srv' ? toBrokers : usual).map((setting) => `${side}tcpka-${setting}`)
        : []),
    ]),
  ];
}

/** The addresses that clients connect to. */
export function frontAddresses(vars: HaproxyVars): readonly string[] {
  const { haproxy_front_addresses: addresses, haproxy_front_bind: bind } = vars;
  return addresses.length > 0 ? addresses : [bind];
}

/** The lines for the brokers and their health checks. */
export function backendLines(vars: HaproxyVars, backends: readonly HostView[]): readonly string[] {
  const link = { port: vars.haproxy_backend_port, proxyProtocol: vars.haproxy_proxy_protocol };
  return ['option tcp-check', ...checkRules(vars), ...serverLines(vars, backends, link)];
}

export function serverLines(
  vars: HaproxyVars,
  backends: readonly HostView[],
  { port, proxyProtocol }: ServiceLink,
): readonly string[] {
  const { haproxy_check_inter: inter, haproxy_check_rise: rise, haproxy_check_fall: fall } = vars;
  const options = [
    `check inter ${inter} fastinter ${Math.min(inter, 1000)} rise ${rise} fall ${fall}`,
    `weight ${vars.haproxy_weight}`,
    'on-marked-down shutdown-sessions',
    // With an explicit `port`, HAProxy's checks don't use the PROXY protocol.
    ...(proxyProtocol ? [`port ${port} send-proxy-v2`] : []),
  ].join(' ');
  const addressOf = (broker: HostView) => haproxyWord(clientAddress(broker), `the address of ${broker.name}`);
  return backends.map(
    (broker) => `server ${serverName(broker.name)} ${bracketed(addressOf(broker))}:${port} ${options}`,
  );
}
