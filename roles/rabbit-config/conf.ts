import { type GateContext, type RoleHost, Secret } from '../../lib/index.ts';
import { rabbitValue } from '../domain/formats.ts';
import { reserveLine } from '../domain/rabbitmq/health/disk-space.ts';
import { WRITTEN } from '../domain/rabbitmq/node/config-files.ts';
import { configSettings, type Vars } from '../domain/settings/rabbitmq/config.ts';
import { managementPorts } from '../domain/settings/rabbitmq/listeners.ts';
import { varsOf } from '../domain/vars-of.ts';
import { KEY } from './partition-files.ts';
import { CONF, TLS } from './paths.ts';

/** A key and its value. */
type Row = readonly [string, string | Secret];

/** A comment in a rabbitmq.conf with secrets, so that a later run does not show them when it removes them. */
export const HAS_SECRETS = '# Contains secrets: ts-play shows no diff.';

/** The lines of rabbitmq.conf as pairs of key and value. @param nodes the play's node names, for peer discovery */
export function settings(own: Vars, nodes: readonly string[]): readonly Row[] {
  const given = Object.entries(own.rabbit_config_settings);
  const made = [
    ...one(
      KEY,
      own.rabbit_config_partition_handling === 'keep' ? undefined : own.rabbit_config_partition_handling,
    ),
    ...one('default_queue_type', own.rabbit_config_default_queue_type),
    ...one('mqtt.durable_queue_type', own.rabbit_config_mqtt_queue_type),
    ...listeners('tcp', own.rabbit_config_listeners),
    ...one('proxy_protocol', own.rabbit_config_proxy_protocol ? 'true' : undefined),
    ...tls(own),
    ...https(own),
    ...discovery(own, nodes),
    ...Object.entries(reserveLine(own.rabbit_config_disk_reserve, own.rabbit_config_settings)),
  ];
  return [...made, ...given, ...Object.entries(own.rabbit_config_secret_settings)];
}

/** The wanted content of rabbitmq.conf. It is a Secret if a value is one. */
export function conf(own: Vars, nodes: readonly string[]): string | Secret {
  const content = written(own, nodes, rabbitValue);
  return hasSecrets(own) ? new Secret(content) : content;
}

/** The same for people: each secret is `***`. */
export function shownConf(own: Vars, nodes: readonly string[]): string {
  return written(own, nodes, String);
}

function written(
  own: Vars,
  nodes: readonly string[],
  show: (value: string | Secret, key: string) => string,
): string {
  return [
    `# ${WRITTEN}`,
    ...(hasSecrets(own) ? [HAS_SECRETS] : []),
    ...settings(own, nodes).map(([key, value]) => `${key} = ${show(value, key)}`),
    '',
  ].join('\n');
}

function hasSecrets(own: Vars): boolean {
  return Object.keys(own.rabbit_config_secret_settings).length > 0;
}

/** Whether the role writes rabbitmq.conf. */
export function isConfManaged(own: Vars): boolean {
  return !own.rabbit_config_keep.includes(CONF);
}

/** The hosts of a gate on which the role writes rabbitmq.conf. */
export function hostsWithConf({ next }: GateContext): readonly RoleHost<Vars>[] {
  return next
    .map((host) => ({ ...host, vars: varsOf<Vars>(host, configSettings) }))
    .filter(({ vars }) => isConfManaged(vars));
}

function tls(own: Vars): readonly (readonly [string, string])[] {
  if (own.rabbit_config_tls_certificate === undefined) return [];
  return [
    ...listeners('ssl', own.rabbit_config_tls_listeners),
    ...(own.rabbit_config_tls_ca === undefined ? [] : one('ssl_options.cacertfile', `${TLS}/ca.pem`)),
    ...one('ssl_options.certfile', `${TLS}/certificate.pem`),
    ...one('ssl_options.keyfile', `${TLS}/key.pem`),
    ...one('ssl_options.verify', own.rabbit_config_tls_clients === 'ignore' ? 'verify_none' : 'verify_peer'),
    ...one('ssl_options.fail_if_no_peer_cert', String(own.rabbit_config_tls_clients === 'require')),
    ...own.rabbit_config_tls_versions.flatMap((version, i) => one(`ssl_options.versions.${i + 1}`, version)),
  ];
}

/** The management plugin does not use `ssl_options`, so it needs the files and the key's password again. */
function https(own: Vars): readonly Row[] {
  const { rabbit_config_tls_management_port: port, rabbit_config_secret_settings: secrets } = own;
  if (port === undefined) return [];
  const password = 'management.ssl.password' in secrets ? undefined : secrets['ssl_options.password'];
  return [
    ...Object.entries(managementPorts(port, own.rabbit_config_settings)),
    ...tls(own)
      .filter(([key]) => /^ssl_options\.(\w+file|versions\.\d+)$/.test(key))
      .map(([key, value]): Row => [key.replace('ssl_options', 'management.ssl'), value]),
    ...(password === undefined ? [] : [['management.ssl.password', password] as const]),
  ];
}

function discovery(own: Vars, nodes: readonly string[]): readonly (readonly [string, string])[] {
  if (own.rabbit_config_peer_discovery === undefined) return [];
  return [
    ...one('cluster_formation.peer_discovery_backend', own.rabbit_config_peer_discovery),
    ...nodes.flatMap((node, i) => one(`cluster_formation.classic_config.nodes.${i + 1}`, node)),
  ];
}

function listeners(kind: 'tcp' | 'ssl', where: readonly string[] | undefined) {
  if (where === undefined) return [];
  if (where.length === 0) return one(`listeners.${kind}`, 'none');
  return where.flatMap((address, i) => one(`listeners.${kind}.${i + 1}`, address));
}

function one(key: string, value: string | undefined): readonly (readonly [string, string])[] {
  return value === undefined ? [] : [[key, value]];
}
