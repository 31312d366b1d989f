import type { HostView } from '../../../../lib/index.ts';
import { configSettings } from './config.ts';
import { entitiesSettings } from './entities.ts';
import { joinSettings } from './join.ts';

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

/** Those that a plugin has if it is enabled. */
export function pluginListeners(host: HostView, plugin: Plugin): Listening {
  const { tcp, ssl } = inSettings(host, `${plugin}.`);
  // With a port for HTTPS, the management plugin opens one for HTTP only if that is configured.
  if (tcp.length > 0 || (plugin === 'management' && ssl.length > 0)) return { tcp, ssl };
  const ip = host.setting(configSettings, 'rabbit_config_settings')[`${plugin}.tcp.ip`];
  return { tcp: [at(ip, PLUGIN_PORTS[plugin])], ssl };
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

/** @param address with or without a port */
export function isLocal(address: string): boolean {
  return /^(127\.|localhost|\[?::1\b)/.test(address);
}

function inSettings(host: HostView, prefix: string): Listening {
  const lines = host.setting(configSettings, 'rabbit_config_settings');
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
