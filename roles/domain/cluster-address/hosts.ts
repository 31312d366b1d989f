import type { HostView, StepContext } from '../../../lib/index.ts';
import { uniqueHosts } from '../per-host.ts';
import { backendsOf } from '../settings/haproxy.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';

export type Context = Pick<StepContext<unknown>, 'query' | 'group'> & {
  readonly playHosts?: readonly HostView[];
};

/** The proxies in front of these hosts. */
export function proxiesOf({ group }: Context, hosts: readonly HostView[]): readonly HostView[] {
  const names = new Set(hosts.map(({ setting }) => setting(configSettings, 'rabbit_config_proxy_group')));
  return uniqueHosts([...names].flatMap((name) => group(name)));
}

/** These hosts, the proxies in front of them, and the brokers behind both. */
export function wholeCluster(context: Context, hosts: readonly HostView[]): readonly HostView[] {
  const both = uniqueHosts([...hosts, ...proxiesOf(context, hosts)]);
  return uniqueHosts([...both, ...both.flatMap((host) => backendsOf(host, context))]);
}

/** The hosts of a whole cluster, without those that are only proxies. */
export function brokersAmong(context: Context, cluster: readonly HostView[]): readonly HostView[] {
  const proxies = proxiesOf(context, cluster);
  const backends = proxies.flatMap((proxy) => backendsOf(proxy, context));
  const isIn = (hosts: readonly HostView[], host: HostView) => hosts.some(({ name }) => name === host.name);
  return cluster.filter((host) => isIn(backends, host) || !isIn(proxies, host));
}
