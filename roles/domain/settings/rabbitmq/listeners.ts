import type { HostView } from '../../../../lib/index.ts';
import { isAllAddresses } from '../../opened-ports.ts';
import { configSettings, keepsConf, type Vars } from './config.ts';
import { entitiesSettings } from './entities.ts';
import { joinSettings } from './join.ts';

export const DISTRIBUTION_KEY = 'distribution.listener.interface';

/** The default port of each plugin, by the prefix of its settings. */
const PLUGIN_PORTS = {
  management: 15672,
  prometheus: 15692,
  mqtt: 1883,
  stomp: 61613,
  stream: 5552,
  web_mqtt: 15675,
  web_stomp: 15674,
} as const;

export type Plugin = keyof typeof PLUGIN_PORTS;

export const ADMIN_PLUGINS: readonly Plugin[] = ['management', 'prometheus'];
export const CLIENT_PLUGINS: readonly Plugin[] = ['mqtt', 'stomp', 'stream', 'web_mqtt', 'web_stomp'];

/** Where a broker listens according to its variables, each as `5672` or `192.0.2.11:5672`. */
export interface Listening {
  readonly tcp: readonly string[];
  readonly ssl: readonly string[];
}

export function amqpListening(host: HostView): Listening {
  const hasTls = host.setting(configSettings, 'rabbit_config_tls_certificate') !== undefined;
  const { tcp, ssl } = inSettings(host, '');
  return {
    tcp: tcp.length > 0 ? tcp : (host.setting(configSettings, 'rabbit_config_listeners') ?? ['5672']),
    ssl: [...ssl, ...(hasTls ? host.setting(configSettings, 'rabbit_config_tls_listeners') : [])],
  };
}

export function amqpListeners(host: HostView): readonly string[] {
  const { tcp, ssl } = amqpListening(host);
  return [...tcp, ...ssl];
}

/** The ports of the management plugin that follow from `rabbit_config_tls_management_port`, as keys of rabbitmq.conf. */
export function managementPorts(
  httpsPort: number | undefined,
  given: Vars['rabbit_config_settings'],
): Readonly<Record<string, string>> {
  if (httpsPort === undefined) return {};
  // HAProxy's check and its port for the UI need HTTP.
  const http: Readonly<Record<string, string>> =
    'management.tcp.port' in given ? {} : { 'management.tcp.port': String(PLUGIN_PORTS.management) };
  return { ...http, 'management.ssl.port': String(httpsPort) };
}

/** `rabbit_config_settings`, and the keys for plugins' ports that other variables set. */
export function listenerSettings({ setting }: HostView): Readonly<Record<string, string>> {
  const given = setting(configSettings, 'rabbit_config_settings');
  return {
    ...given,
    ...managementPorts(setting(configSettings, 'rabbit_config_tls_management_port'), given),
  };
}

/** Those that a plugin has if it is enabled. */
export function pluginListeners(host: HostView, plugin: Plugin): Listening {
  const { tcp, ssl } = inSettings(host, `${plugin}.`);
  const ip = host.setting(configSettings, 'rabbit_config_settings')[`${plugin}.tcp.ip`];
  // With a port for HTTPS, the management plugin opens one for HTTP only if that is configured.
  if (tcp.length > 0 || (plugin === 'management' && ssl.length > 0 && ip === undefined)) return { tcp, ssl };
  return { tcp: [at(ip, PLUGIN_PORTS[plugin])], ssl };
}

/** Whether ts-play binds the administrative ports for which the inventory names no address. */
export function hasPrivatePorts(host: HostView): boolean {
  return !keepsConf(host);
}

/** Whether Erlang distribution and epmd listen on one address. An inventory that opens the first one opens both. */
export function hasPrivateNodePorts(host: HostView): boolean {
  const given = host.setting(configSettings, 'rabbit_config_settings')[DISTRIBUTION_KEY];
  return hasPrivatePorts(host) && (given === undefined || !isAllAddresses(given));
}

/** The keys of rabbitmq.conf that bind the private ports. A key for a listener that is not configured would open that listener. */
export function privateKeys(host: HostView): readonly string[] {
  const given = listenerSettings(host);
  const others = ['management.ssl', 'management.listener', 'prometheus.ssl'].filter(
    (each) => `${each}.port` in given,
  );
  const hasHttp =
    Object.keys(given).some((key) => key.startsWith('management.tcp.')) ||
    !others.some((each) => each.startsWith('management'));
  const listeners = [
    ...(hasHttp ? ['management.tcp'] : []),
    ...(given['prometheus.tcp.listener'] === 'none' ? [] : ['prometheus.tcp']),
    ...others,
  ];
  return [DISTRIBUTION_KEY, ...listeners.map((each) => `${each}.ip`)];
}

/** Whether a variable of the broker itself enables a plugin. */
export function isListed(host: HostView, plugin: Plugin): boolean {
  return [
    ...host.setting(joinSettings, 'rabbit_plugins'),
    ...host.setting(entitiesSettings, 'rabbit_entities_plugins'),
  ].includes(`rabbitmq_${plugin}`);
}

/** The port of a listener; nothing for `none`. */
export function portOf(listener: string): readonly number[] {
  return /\d+$/.exec(listener)?.map(Number) ?? [];
}

/** The address of a listener, without brackets; empty if it has none. */
export function addressOf(listener: string): string {
  return listener.replace(/:?\d+$/, '').replaceAll(/[[\]]/g, '');
}

/** @param address with or without a port */
export function isLocal(address: string): boolean {
  return /^(127\.|localhost|\[?::1\b)/.test(address);
}

/** The listeners that settings with this prefix configure. */
export function inSettings(host: HostView, prefix: string): Listening {
  const lines = listenerSettings(host);
  const of = (kind: string) =>
    Object.entries(lines).flatMap(([key, value]) => {
      if (key === `${prefix}${kind}.port`) return at(lines[`${prefix}${kind}.ip`], value);
      return key.startsWith(`${prefix}listeners.${kind}`) ? value : [];
    });
  return { tcp: of('tcp'), ssl: of('ssl') };
}

function at(ip: string | undefined, port: number | string): string {
  return ip === undefined ? String(port) : `${ip}:${port}`;
}
