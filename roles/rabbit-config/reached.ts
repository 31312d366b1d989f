import type { Gate, HostView } from '../../lib/index.ts';
import { managesHaproxy } from '../domain/haproxy/settings.ts';
import {
  askListeners,
  type Listeners,
  proxiesBefore,
  wantedLink,
  wantedListeners,
} from '../domain/rabbitmq/rolling/links.ts';
import { configSettings, type Vars } from '../domain/rabbitmq/settings/config.ts';
import { varsOf } from '../domain/vars-of.ts';
import { isConfWritten } from './emptied.ts';
import { askPartitionFiles } from './partition-files.ts';
import { servicesCutOff } from './services-reached.ts';

/** Refuses new listeners that the proxies would not follow. */
export const reachedByProxies: Gate = {
  name: 'the proxies reach the brokers with their new settings',
  at: ['preflight'],
  async check(context) {
    const files = await context.query(context.next, askPartitionFiles);
    const written = context.next.filter((host) =>
      isConfWritten(varsOf<Vars>(host, configSettings), files.get(host.name)),
    );
    const proxiesOf = (host: HostView) =>
      proxiesBefore(context, host.setting(configSettings, 'rabbit_config_proxy_group'), host.name);
    const behind = written.filter((host) => proxiesOf(host).length > 0);
    const running = await context.query(behind, askListeners);
    const switching = behind.filter((host) => {
      const [now, { proxyProtocol }] = [running.get(host.name), wantedListeners(host)];
      return now !== undefined && now.isInFile !== proxyProtocol && now.proxyProtocol !== proxyProtocol;
    });
    const others = new Set(
      switching.flatMap(proxiesOf).flatMap((proxy) => (managesHaproxy(proxy) ? [] : proxy.name)),
    );
    const ports = behind.flatMap((host) =>
      proxiesOf(host).flatMap((proxy) => closedPort(host, running.get(host.name), proxy) ?? []),
    );
    return [
      ...new Set(ports),
      ...(await servicesCutOff(context, behind, behind.flatMap(proxiesOf))),
      ...(others.size > 0 && switching.length > 1 ? [oneByOne([...others], switching)] : []),
    ];
  },
};

function closedPort(host: HostView, now: Listeners | undefined, proxy: HostView): string | undefined {
  const [{ ports, arePortsSet }, { port }] = [wantedListeners(host), wantedLink(proxy)];
  const closed = now?.ports.filter((each) => !ports.includes(each)) ?? [];
  if (!arePortsSet || closed.length === 0) return undefined;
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
