import type { HostView } from '../../../../lib/index.ts';
import { SERVICES } from '../../haproxy/names.ts';
import { type ServiceLink, servicePlugins } from '../../haproxy/services.ts';
import { askMade, type HostItem, ownItems } from '../../ownership/on-host.ts';
import { removesLeftovers } from '../../ownership/recording.ts';
import { brokerReader } from '../../rabbitmq/erlang/reader.ts';
import { askBroker } from '../../rabbitmq/node/snapshot.ts';
import { can } from '../../rabbitmq/versions/capabilities.ts';
import { BROKER_CONFIG, ENTITIES, JOIN, LEFTOVERS, type Part } from '../../role-parts.ts';
import { pluginsFor } from '../../routes/wanted-plugins.ts';
import { lineOf } from '../../settings/rabbitmq/config.ts';
import { entitiesSettings } from '../../settings/rabbitmq/entities.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import {
  isLocal,
  listenerSettings,
  type Plugin,
  pluginListeners,
  portOf,
} from '../../settings/rabbitmq/listeners.ts';
import { type Context, factOf, NOTHING, type Side } from '../model.ts';
import { askManagedSettings, LISTENER_KEYS } from './brokers.ts';

/** A plugin's port without TLS. */
export interface PluginPort extends ServiceLink {
  readonly plugin: Plugin;
}

/** The plugins that a part enables or disables. */
interface PluginSwitch {
  readonly part: Part;
  readonly enables: boolean;
  readonly names: readonly string[];
}

/** The plugins that a proxy can use or check. */
const PLUGINS: readonly Plugin[] = [...SERVICES, 'prometheus'];
/** The broker's names for protocols, where they differ from the plugin's name. */
const PROTOCOLS: Readonly<Partial<Record<Plugin, string>>> = {
  management: 'http',
  prometheus: 'http/prometheus',
};

const askListeners = brokerReader<[], readonly (ServiceLink & { readonly protocol: string })[]>(
  'clients:plugin_listeners',
  {
    name: 'listeners of plugins',
  },
)();

/** The ports on which a broker's plugins listen. */
export const pluginPorts: Side<readonly PluginPort[]> = {
  program: 'RabbitMQ',
  parts: [BROKER_CONFIG, JOIN, ENTITIES, LEFTOVERS],
  async read(host, context) {
    const [listeners, record, written = new Map<string, string>()] = await Promise.all([
      factOf(host, context, askListeners),
      factOf(host, context, askMade),
      factOf(host, context, askManagedSettings),
    ]);
    if (listeners === undefined) return undefined;
    const running = (plugin: Plugin) =>
      listeners
        .filter(({ protocol }) => protocol === (PROTOCOLS[plugin] ?? plugin))
        .map(({ port, proxyProtocol }) => ({ plugin, port, proxyProtocol }));
    const switches = switchesOf(host, ownItems(host, record), context);
    const portsAfter = (plugin: Plugin, isSelected: (part: Part) => boolean) => {
      const isRunning = running(plugin).length > 0;
      if (!(lastSwitch(switches, plugin, isSelected)?.enables ?? isRunning)) return [];
      const isCurrent = hasCurrentSettings(plugin, host, written);
      return (isCurrent ? isRunning : !isSelected(BROKER_CONFIG))
        ? running(plugin)
        : wantedPorts(plugin, host);
    };
    return {
      deployed: PLUGINS.flatMap(running),
      after: (isSelected) => PLUGINS.flatMap((plugin) => portsAfter(plugin, isSelected)),
    };
  },
};

/** The MQTT plugin of a broker that needs a Raft majority for each login. It is `new` if this run enables it. */
export const mqttPlugin: Side<'off' | 'new' | 'on'> = {
  program: 'RabbitMQ',
  parts: [JOIN, ENTITIES],
  async read(host, context) {
    const [listeners, broker] = await Promise.all([
      factOf(host, context, askListeners),
      factOf(host, context, askBroker),
    ]);
    const version = broker?.live?.version;
    if (!listeners || !version || !can(version, 'mqttRaftCluster')) return NOTHING;
    const isRunning = listeners.some(({ protocol }) => protocol === 'mqtt' || protocol === 'mqtt/ssl');
    const switches = switchesOf(host, [], context);
    return {
      deployed: isRunning ? 'on' : 'off',
      after(isSelected) {
        if (!(lastSwitch(switches, 'mqtt', isSelected)?.enables ?? isRunning)) return 'off';
        return isRunning ? 'on' : 'new';
      },
    };
  },
};

/** The parts that enable or disable plugins, in the order of a run. */
function switchesOf(host: HostView, made: readonly HostItem[], context: Context): readonly PluginSwitch[] {
  const wanted = pluginsFor(host, context);
  const recorded = removesLeftovers(host)
    ? made.flatMap((each) => (each.what === 'plugin' ? each.name : []))
    : [];
  return [
    {
      part: JOIN,
      enables: true,
      names: [...host.setting(joinSettings, 'rabbit_plugins'), ...servicePlugins(host, context)],
    },
    {
      part: ENTITIES,
      enables: false,
      names: host.setting(entitiesSettings, 'rabbit_entities_plugins_absent'),
    },
    { part: ENTITIES, enables: true, names: host.setting(entitiesSettings, 'rabbit_entities_plugins') },
    { part: LEFTOVERS, enables: false, names: recorded.filter((each) => !wanted.includes(each)) },
  ];
}

/** The switch that decides the plugin's state after a run of the selected parts. */
function lastSwitch(
  switches: readonly PluginSwitch[],
  plugin: Plugin,
  isSelected: (part: Part) => boolean,
): PluginSwitch | undefined {
  return switches.findLast(({ part, names }) => names.includes(`rabbitmq_${plugin}`) && isSelected(part));
}

/** Whether rabbitmq.conf already has the plugin's listener settings from the variables. */
function hasCurrentSettings(plugin: Plugin, host: HostView, written: ReadonlyMap<string, string>): boolean {
  const wanted = listenerSettings(host);
  return [...written.keys(), ...Object.keys(wanted)]
    .filter((key) => key.startsWith(`${plugin}.`) && new RegExp(`^(${LISTENER_KEYS})$`).test(key))
    .every((key) => written.get(key) === wanted[key]);
}

function wantedPorts(plugin: Plugin, host: HostView): readonly PluginPort[] {
  const proxyProtocol = lineOf(host, `${plugin}.proxy_protocol`)?.value === 'true';
  return pluginListeners(host, plugin)
    .tcp.flatMap((listener) => (isLocal(listener) ? [] : portOf(listener)))
    .map((port) => ({ plugin, port, proxyProtocol }));
}
