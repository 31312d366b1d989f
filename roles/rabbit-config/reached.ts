import type { Gate, GateContext, HostView } from '../../lib/index.ts';
import { askDeployedHaproxy } from '../domain/haproxy/facts/deployed.ts';
import { askSections, type Section } from '../domain/haproxy/facts/sections.ts';
import { serverName } from '../domain/haproxy/names.ts';
import { serviceLink } from '../domain/haproxy/services.ts';
import { proxiesBefore, type Route, routesOf, wantedLink } from '../domain/routes/links.ts';
import { brokerListeners, isClash } from '../domain/routes/listener-table.ts';
import { askListeners, type Running, wantedListeners } from '../domain/routes/listeners.ts';
import { haproxySettings, managesHaproxy } from '../domain/settings/haproxy.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { pluginListeners, portOf } from '../domain/settings/rabbitmq/listeners.ts';
import { hostsWithConf } from './conf.ts';

/** Nothing has changed before the preflight, so an earlier answer is still right. */
const askCurrent = { ...askListeners, fresh: false };

const proxiesIn = (context: GateContext, host: HostView) =>
  proxiesBefore(context, host.setting(configSettings, 'rabbit_config_proxy_group'), host.name);

/** Refuses new listeners that the proxies would not follow. */
export const reachedByProxies: Gate = {
  name: 'the proxies reach the brokers with their new settings',
  at: ['preflight'],
  async check(context) {
    const written = hostsWithConf(context);
    const proxiesOf = (host: HostView) => proxiesIn(context, host);
    const behind = written.filter((host) => proxiesOf(host).length > 0);
    const proxies = new Map(behind.flatMap(proxiesOf).map((proxy) => [proxy.name, proxy]));
    const [running, all, inUse, cutOff] = await Promise.all([
      context.query(behind, askCurrent),
      routesOf(context, [...proxies.values()]),
      portsInUse(
        context,
        written.filter(({ name }) => proxies.has(name)),
      ),
      servicesCutOff(context, behind, [...proxies.values()]),
    ]);
    const routes = all.filter(({ broker }) => behind.some(({ name }) => name === broker.name));
    // A new cluster has no routes yet, and no clients to lose.
    for (const host of routes.length === 0 ? behind : [])
      for (const text of proxiesOf(host).flatMap((proxy) => tlsTwice(proxy, host) ?? []))
        context.warn?.(text);
    const switching = behind.filter((host) => {
      const [now, { proxyProtocol }] = [running.get(host.name), wantedListeners(host)];
      return (
        now !== undefined && now.file.proxyProtocol !== proxyProtocol && now.proxyProtocol !== proxyProtocol
      );
    });
    const others = new Set(
      switching.flatMap(proxiesOf).flatMap((proxy) => (managesHaproxy(proxy) ? [] : proxy.name)),
    );
    const ports = behind.flatMap((host) =>
      proxiesOf(host).flatMap((proxy) => closedPort(host, running.get(host.name), proxy) ?? []),
    );
    return [
      ...new Set([
        ...ports,
        ...inUse,
        ...routes.flatMap((route) => mismatch(route, running.get(route.broker.name)) ?? []),
      ]),
      ...cutOff,
      ...(others.size > 0 && switching.length > 1 ? [oneByOne([...others], switching)] : []),
    ];
  },
};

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

/** Why brokers could not open a port that the HAProxy on their host is about to release. The brokers restart before HAProxy changes. */
export async function portsInUse(
  context: Pick<GateContext, 'query' | 'group'>,
  brokers: readonly HostView[],
): Promise<readonly string[]> {
  const deployed = await context.query(brokers, askDeployedHaproxy);
  return brokers.flatMap((broker) => {
    const { isRunning = false, fronts = [], addresses = [] } = deployed.get(broker.name) ?? {};
    return (isRunning ? brokerListeners(broker, context) : []).flatMap((listener) =>
      fronts
        .filter(({ port }) => addresses.some((address) => isClash({ address, port }, listener)))
        .map(
          ({ port, variable }) =>
            `${listener.owner} needs port ${port} of ${broker.name}, which HAProxy still uses for ${variable}. First change HAProxy, in a run with the broker's previous settings or with --role haproxy-build; then run site.ts with the new settings`,
        ),
    );
  });
}

/** A change of the PROXY protocol or of TLS after which the clients of a running proxy can't connect. */
function mismatch({ proxy, broker, link, wanted }: Route, now: Running | undefined): string | undefined {
  const { ports, tlsPorts, proxyProtocol } = wantedListeners(broker);
  if (proxyProtocol !== link.proxyProtocol && proxyProtocol !== wanted.proxyProtocol)
    return `rabbit_config_proxy_protocol is ${proxyProtocol}, but haproxy_proxy_protocol is not: set both to the same value, and run ts-play site.ts`;
  const hasTls = tlsPorts.includes(wanted.port);
  if (!now?.ports.includes(link.port) || !ports.includes(wanted.port)) return undefined;
  if (now.tlsPorts.includes(link.port) === hasTls) return undefined;
  const twice = tlsTwice(proxy, broker);
  if (twice) return twice;
  return link.port === wanted.port
    ? `port ${link.port} of the brokers would ${hasTls ? 'get' : 'lose'} TLS, which the proxies pass through, so that their clients could no longer connect. Open another port for that in ${hasTls ? 'rabbit_config_tls_listeners' : 'rabbit_config_listeners'}, and set haproxy_backend_port to it when the clients change`
    : undefined;
}

function tlsTwice(proxy: HostView, broker: HostView): string | undefined {
  const port = proxy.setting(haproxySettings, 'haproxy_backend_port');
  const isTerminating =
    managesHaproxy(proxy) && proxy.setting(haproxySettings, 'haproxy_tls_port') !== undefined;
  if (!isTerminating || !wantedListeners(broker).tlsPorts.includes(port)) return undefined;
  return `the brokers would expect TLS on port ${port}, but HAProxy terminates TLS on haproxy_tls_port and connects without it: set haproxy_backend_port to a port in rabbit_config_listeners, or remove haproxy_tls_port`;
}

function closedPort(host: HostView, now: Running | undefined, proxy: HostView): string | undefined {
  const [{ ports, arePortsSet }, { port }] = [wantedListeners(host), wantedLink(proxy, host)];
  // Without a variable, only the ports of rabbitmq.conf go: others may be in a file of others.
  const closed = (arePortsSet ? now : now?.file)?.ports.filter((each) => !ports.includes(each)) ?? [];
  if (closed.length === 0) return undefined;
  if (managesHaproxy(proxy))
    return closed.includes(port)
      ? `the brokers would no longer listen on port ${port}, which the proxies use: set haproxy_backend_port to one of ${ports.join(', ')}, or keep the port in rabbit_config_listeners`
      : undefined;
  if (!closed.includes(port) && (now?.ports.includes(port) || !ports.includes(port))) return undefined;
  return `the brokers would no longer listen on port ${closed.join(', ')}, and ts-play does not configure the proxies. First run this with the old and the new port in rabbit_config_listeners. Then change the port in haproxy.cfg, reload HAProxy and set haproxy_backend_port. Then remove the old port`;
}

function oneByOne(proxies: readonly string[], brokers: readonly HostView[]): string {
  const [first] = brokers;
  const edit =
    first && wantedListeners(first).proxyProtocol ? 'add send-proxy-v2 to' : 'remove send-proxy-v2 from';
  return `rabbit_config_proxy_protocol changes, and ts-play does not configure HAProxy on ${proxies.join(', ')}. Change one broker at a time: ${edit} the server line of ${first?.name} in haproxy.cfg, reload HAProxy, and run this with --limit ${first?.name}; then the same for ${brokers
    .slice(1)
    .map(({ name }) => name)
    .join(', ')}`;
}
