import type { HostView } from '../../../lib/index.ts';
import { haproxySettings } from '../haproxy/settings.ts';
import { hostOfNode } from '../rabbitmq/facts/node-names.ts';
import { askBroker, knownMembers, type Snapshot } from '../rabbitmq/facts/snapshot.ts';
import { configSettings } from '../rabbitmq/settings/config.ts';
import { entitiesSettings } from '../rabbitmq/settings/entities.ts';
import { joinSettings } from '../rabbitmq/settings/join.ts';
import { forAdmins, forClients, isLocal, type NeedsOf, othersOf, type Sender } from './needs.ts';

/** Streams replicate through these ports. */
const STREAMS = '6000-6500';
/** The ports of rabbitmqctl, when it addresses another node. */
const TOOLS = '35672-35682';

/** The default port of each plugin, by the prefix of its settings. */
const ADMIN_PLUGINS = { management: 15672, prometheus: 15692 };
const CLIENT_PLUGINS = { mqtt: 1883, stomp: 61613, stream: 5552, web_mqtt: 15675, web_stomp: 15674 };

export const brokerNeeds: NeedsOf = async (host, { playHosts, group, query }) => {
  const nodes = await query(playHosts, askBroker);
  const peers = peersOf(host, playHosts, nodes);
  const given = host.setting(configSettings, 'rabbit_config_settings')[
    'distribution.listener.port_range.min'
  ];
  const cluster = unique([
    ...(nodes.get(host.name)?.live?.ports ?? [4369, 25672]),
    ...(given ? [Number(given)] : []),
  ]);
  const proxies = group('proxies').filter((proxy) =>
    group(proxy.setting(haproxySettings, 'haproxy_backend_group')).some(({ name }) => name === host.name),
  );
  const checking = proxies.filter(
    (proxy) => proxy.setting(haproxySettings, 'haproxy_check') === 'management',
  );
  const backend = unique(proxies.map((proxy) => proxy.setting(haproxySettings, 'haproxy_backend_port')));
  const checked = unique(checking.map((proxy) => proxy.setting(haproxySettings, 'haproxy_check_port')));
  const clients = [...amqpListeners(host), ...pluginListeners(host, CLIENT_PLUGINS)];
  const admins = pluginListeners(host, ADMIN_PLUGINS);
  const others = (listeners: readonly string[]) =>
    portsOf(listeners.filter((each) => !isLocal(each))).filter(
      (port) => ![...backend, ...checked].includes(port),
    );
  return {
    openings: [
      { port: cluster, senders: peers, exclusive: true, neededBy: 'the other brokers' },
      { port: [STREAMS, TOOLS], senders: peers, exclusive: true },
      ...[
        { port: backend, senders: othersOf(host, proxies) },
        ...forAdmins(host, checked, othersOf(host, checking)),
      ].map((each) => ({ ...each, neededBy: 'the proxies' })),
      ...forClients(host, others(clients), peers),
      ...forAdmins(host, others(admins)),
    ],
    selinux: {
      ports: [...unique([...cluster, ...portsOf([...clients, ...admins])]), STREAMS],
      types: ['amqp_port_t', 'rabbitmq_port_t', 'epmd_port_t'],
    },
  };
};

/** Nodes connect by their own names, perhaps in another network. A member that does not answer now stays a peer. */
function peersOf(
  host: HostView,
  hosts: readonly HostView[],
  nodes: ReadonlyMap<string, Snapshot>,
): readonly Sender[] {
  const own = nodes.get(host.name);
  return [
    ...othersOf(host, hosts).map((peer) => {
      const node = nodes.get(peer.host ?? '')?.node;
      return { ...peer, names: [...peer.names, ...(node ? [hostOfNode(node)] : [])] };
    }),
    { names: (own ? knownMembers(own) : []).filter((node) => node !== own?.node).map(hostOfNode) },
  ];
}

function amqpListeners(host: HostView): readonly string[] {
  const hasTls = host.setting(configSettings, 'rabbit_config_tls_certificate') !== undefined;
  return [
    ...listeners(host, '', host.setting(configSettings, 'rabbit_config_listeners') ?? ['5672']),
    ...(hasTls ? host.setting(configSettings, 'rabbit_config_tls_listeners') : []),
  ];
}

function pluginListeners(host: HostView, defaults: Readonly<Record<string, number>>): readonly string[] {
  const enabled = [
    ...host.setting(joinSettings, 'rabbit_plugins'),
    ...host.setting(entitiesSettings, 'rabbit_entities_plugins'),
  ];
  return Object.entries(defaults).flatMap(([name, port]) =>
    enabled.includes(`rabbitmq_${name}`) ? listeners(host, `${name}.`, [String(port)]) : [],
  );
}

/** The listeners in rabbit_config_settings. @param usual those without TLS, if no setting replaces them */
function listeners(host: HostView, prefix: string, usual: readonly string[]): readonly string[] {
  const settings = Object.entries(host.setting(configSettings, 'rabbit_config_settings'));
  const of = (kind: string) =>
    settings.flatMap(([key, value]) =>
      key === `${prefix}${kind}.port` || key.startsWith(`${prefix}listeners.${kind}`) ? [String(value)] : [],
    );
  return [...(of('tcp').length > 0 ? of('tcp') : usual), ...of('ssl')];
}

function portsOf(all: readonly string[]): readonly number[] {
  return unique(all.flatMap((each) => /\d+$/.exec(each) ?? []).map(Number));
}

function unique(ports: readonly number[]): readonly number[] {
  return [...new Set(ports)];
}
