// The TCP ports that the inventory gives a host: for the broker, its plugins and HAProxy.
import { type HostView, inputError, type StepContext } from '../../../lib/index.ts';
import { frontsIn } from '../haproxy/fronts.ts';
import { clientAddress } from '../haproxy/names.ts';
import { bindsIn } from '../haproxy/parse.ts';
import type { HaproxyVars } from '../settings/haproxy.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import {
  ADMIN_PLUGINS,
  addressOf,
  amqpListening,
  CLIENT_PLUGINS,
  inSettings,
  pluginListeners,
  portOf,
} from '../settings/rabbitmq/listeners.ts';
import { wantedListeners } from './listeners.ts';
import { pluginsFor } from './wanted-plugins.ts';

type Groups = Pick<StepContext<unknown>, 'group'>;

export interface Listener {
  readonly host: string;
  /** HAProxy's variable, or a part of the broker, as in `the plugin rabbitmq_mqtt`. */
  readonly owner: string;
  readonly address: string;
  readonly port: number;
  /** Whether a variable of the broker sets the port. A file that ts-play does not manage may replace a default port. */
  readonly isConfigured?: boolean;
}

const ALL_ADDRESSES = ['*', '0.0.0.0', '::', ''];

export function proxyListeners(host: string, vars: HaproxyVars): readonly Listener[] {
  const { haproxy_front_addresses: listed, haproxy_metrics_port: metrics } = vars;
  const addresses = listed.length > 0 ? listed : [vars.haproxy_front_bind];
  return [
    ...frontsIn(vars).flatMap(({ variable: owner, port }) =>
      addresses.map((address) => ({ owner, address, port })),
    ),
    { owner: 'haproxy_stats_port', address: vars.haproxy_stats_bind ?? '*', port: vars.haproxy_stats_port },
    { owner: 'haproxy_health_port', address: '127.0.0.1', port: vars.haproxy_health_port },
    ...(metrics
      ? [{ owner: 'haproxy_metrics_port', address: vars.haproxy_metrics_bind ?? '*', port: metrics }]
      : []),
    ...bindsIn(vars.haproxy_extra_config?.split('\n') ?? []).flatMap(({ address, port }) =>
      port ? { owner: 'haproxy_extra_config', address, port } : [],
    ),
  ].map((each) => ({ ...each, host }));
}

/** @param served the plugins that the proxy on its host enables */
export function brokerListeners(
  broker: HostView,
  groups: Groups,
  served: readonly string[] = [],
): readonly Listener[] {
  const rows = (owner: string, all: readonly string[], isConfigured: boolean) =>
    all.flatMap((each) =>
      portOf(each).map((port) => ({
        host: broker.name,
        owner,
        address: addressOf(each),
        port,
        isConfigured,
      })),
    );
  const { tcp, ssl } = amqpListening(broker);
  const { arePortsSet } = wantedListeners(broker);
  // Without a variable, a file that ts-play does not manage may keep the broker off the virtual IPs.
  const assumed = [broker.address, clientAddress(broker)].map((address) => `${address}:${tcp[0]}`);
  const lines = broker.setting(configSettings, 'rabbit_config_settings');
  const enabled = [...pluginsFor(broker, groups), ...served];
  return [
    ...rows("the broker's epmd", ['4369'], false),
    ...rows(
      "the broker's link to other nodes",
      [lines['distribution.listener.port_range.min'] ?? '25672'],
      false,
    ),
    ...rows("the broker's AMQP listener", arePortsSet ? tcp : assumed, arePortsSet),
    ...rows("the broker's TLS listener", ssl, true),
    ...[...ADMIN_PLUGINS, ...CLIENT_PLUGINS]
      .filter((plugin) => enabled.includes(`rabbitmq_${plugin}`))
      .flatMap((plugin) => {
        const [all, given] = [pluginListeners(broker, plugin), inSettings(broker, `${plugin}.`)];
        return [
          ...rows(`the plugin rabbitmq_${plugin}`, all.tcp, given.tcp.length > 0),
          ...rows(`the TLS listener of rabbitmq_${plugin}`, all.ssl, true),
        ];
      }),
  ];
}

/** Whether only one of two listeners can be opened. */
export function isClash(one: Omit<Listener, 'owner' | 'host'>, other: Listener): boolean {
  const addresses = [one.address, other.address];
  return (
    one.port === other.port &&
    (one.address === other.address || addresses.some((each) => ALL_ADDRESSES.includes(each)))
  );
}

/** HAProxy can bind one address of a port for a custom section, and all other addresses for its own. */
function canShare(first: Listener, second: Listener): boolean {
  const isCustom = second.owner === 'haproxy_extra_config' && !ALL_ADDRESSES.includes(second.address);
  return first.owner === second.owner || (isCustom && first.address !== second.address);
}

/** @throws PlayError `input` if two listeners of one host need the same port */
export function validateListenerTable(table: readonly Listener[]): void {
  for (const [at, first] of table.entries()) {
    const second = table.slice(at + 1).find((each) => isClash(first, each) && !canShare(first, each));
    if (second === undefined) continue;
    const where = ALL_ADDRESSES.includes(first.address) ? 'all addresses' : first.address;
    throw inputError(
      `${first.owner} and ${second.owner} both use port ${first.port} on ${where} of ${first.host}`,
      {
        next: 'choose another port for one of them, or bind them to different addresses, such as haproxy_front_addresses to the virtual IPs and rabbit_config_listeners to the address of the host',
      },
    );
  }
}
