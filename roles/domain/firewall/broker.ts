import type { HostView } from '../../../lib/index.ts';
import { frontsOf } from '../haproxy/fronts.ts';
import type { Service } from '../haproxy/names.ts';
import { proxiesFor, serviceLink, servicesBehind } from '../haproxy/services.ts';
import { hostOfNode } from '../rabbitmq/node/names.ts';
import { askBroker, knownMembers, type Snapshot } from '../rabbitmq/node/snapshot.ts';
import { isGiven } from '../settings/given.ts';
import { haproxySettings } from '../settings/haproxy.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import {
  ADMIN_PLUGINS,
  amqpListeners,
  CLIENT_PLUGINS,
  isListed,
  isLocal,
  type Plugin,
  pluginListeners,
  portOf,
} from '../settings/rabbitmq/listeners.ts';
import { isWatchdogAllowed } from '../settings/watchdog.ts';
import { BROKER_MODULE } from './broker-module.ts';
import {
  type Context,
  forAdmins,
  forClients,
  type NeedsOf,
  type Opening,
  othersOf,
  type Sender,
} from './needs.ts';
import { managesFirewall } from './step.ts';

/** Streams replicate through these ports. */
const STREAMS = '6000-6500';
/** The ports of rabbitmqctl, when it addresses another node. */
const TOOLS = '35672-35682';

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
  const checking = proxies.filter((proxy) => proxy.setting(haproxySettings, 'haproxy_check') === 'member');
  // The member check also works through the AMQP port, so a default does not fail a run.
  const isCheckOptional = checking.length > 0 && checking.every((proxy) => !isGiven(proxy, 'haproxy_check'));
  const backend = unique(proxies.map((proxy) => proxy.setting(haproxySettings, 'haproxy_backend_port')));
  const checked = unique(checking.map((proxy) => proxy.setting(haproxySettings, 'haproxy_check_port')));
  const clients = [...amqpListeners(host), ...listenersOf(host, CLIENT_PLUGINS)];
  const admins = listenersOf(host, ADMIN_PLUGINS);
  const served = servedPorts(host, { group }, { peers, checking: othersOf(host, checking) });
  const used = unique([...cluster, ...portsOf([...clients, ...admins]), ...served.ports]);
  const others = (listeners: readonly string[]) =>
    portsOf(listeners.filter((each) => !isLocal(each))).filter(
      (port) => ![...backend, ...checked, ...served.ports].includes(port),
    );
  return {
    openings: [
      { port: cluster, senders: peers, exclusive: true, neededBy: 'the other brokers' },
      { port: [STREAMS, TOOLS], senders: peers, exclusive: true },
      { port: backend, senders: othersOf(host, proxies), neededBy: 'the proxies' },
      ...forAdmins(
        host,
        checked.filter((port) => !served.ports.includes(port)),
        othersOf(host, checking),
      ).map((each) => (isCheckOptional ? each : { ...each, neededBy: 'the proxies' })),
      // The watchdog tests whether other brokers accept clients.
      ...(isWatchdogAllowed(host) && backend.length > 0 ? [{ port: backend, senders: peers }] : []),
      ...forClients(host, others(clients), peers),
      ...forAdmins(host, others(admins)),
      ...served.openings,
    ],
    selinux: {
      ports: [...used, STREAMS],
      // After a change, the broker logs in there as a client.
      remotePorts: unique(proxies.flatMap(frontsOf).map(({ port }) => port)),
      types: ['amqp_port_t', 'rabbitmq_port_t', 'epmd_port_t'],
      module: BROKER_MODULE,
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

function listenersOf(host: HostView, plugins: readonly Plugin[]): readonly string[] {
  return plugins
    .filter((plugin) => isListed(host, plugin))
    .flatMap((plugin) => Object.values(pluginListeners(host, plugin)).flat());
}

function portsOf(all: readonly string[]): readonly number[] {
  return unique(all.flatMap(portOf));
}

function unique(ports: readonly number[]): readonly number[] {
  return [...new Set(ports)];
}

interface Others {
  readonly peers: readonly Sender[];
  /** The proxies that ask the management API for the broker's health. */
  readonly checking: readonly Sender[];
}

/** The ports of a broker's plugins that proxies connect to, and who may reach them. */
function servedPorts(
  host: HostView,
  context: Pick<Context, 'group'>,
  { peers, checking }: Others,
): { readonly ports: readonly number[]; readonly openings: readonly Opening[] } {
  const served = servicesBehind(host, context).flatMap((service) => {
    const link = serviceLink(service, host);
    return link === undefined ? [] : { service, port: link.port };
  });
  const openings = served.flatMap(({ service, port }) => {
    const senders = othersOf(host, proxiesFor(service, host, context));
    if (!managesFirewall(host)) return { port, senders, neededBy: 'the proxies' };
    if (service === 'management') return forAdmins(host, [port], [...senders, ...checking]);
    return hasDirectClients(host, service)
      ? forClients(host, [port], [...peers, ...senders])
      : { port, senders };
  });
  return { ports: served.map(({ port }) => port), openings };
}

/** Clients of streams connect to the brokers that they are told, unless they are set up for a load balancer. */
function hasDirectClients(host: HostView, service: Service): boolean {
  return service === 'stream' || isListed(host, service);
}
