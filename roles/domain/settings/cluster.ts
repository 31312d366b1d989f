import type { HostView, StepContext } from '../../../lib/index.ts';
import { haproxySchema } from './haproxy/schema.ts';
import { configSchema } from './rabbitmq/config-schema.ts';

/** The hosts that the inventory puts into one cluster. */
export interface Cluster {
  readonly brokers: readonly HostView[];
  readonly proxies: readonly HostView[];
}

/** The cluster of a broker or proxy. */
export function clusterAround(host: HostView, { group }: Groups): Cluster {
  const backendGroup = ({ setting }: HostView) => setting(haproxySchema, 'haproxy_backend_group');
  const all = group(host.setting(configSchema, 'rabbit_config_proxy_group'));
  const front =
    all.find(({ name }) => name === host.name) ??
    all.find((each) => host.groups.includes(backendGroup(each)));
  const brokerGroup = backendGroup(front ?? host);
  const proxies = all.filter((proxy) => backendGroup(proxy) === brokerGroup);
  return { brokers: group(brokerGroup), proxies };
}

export type Groups = Pick<StepContext<unknown>, 'group'>;
