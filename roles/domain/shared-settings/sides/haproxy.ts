import type { HostView } from '../../../../lib/index.ts';
import { askDeployedHaproxy, type DeployedHaproxy, type Destination } from '../../haproxy/facts/deployed.ts';
import { frontsOf, servicesOf } from '../../haproxy/fronts.ts';
import { serverName } from '../../haproxy/names.ts';
import { boundPorts } from '../../haproxy/parse.ts';
import { serviceLink } from '../../haproxy/services.ts';
import { askMade, ownItems } from '../../ownership/on-host.ts';
import { removesLeftovers } from '../../ownership/recording.ts';
import { HAPROXY, LEFTOVERS } from '../../role-parts.ts';
import { bindAddressesOf, haproxySettings, managesHaproxy } from '../../settings/haproxy.ts';
import { type Context, factOf, type Side, writtenSide } from '../model.ts';
import type { PluginPort } from './plugins.ts';

export function deployedHaproxy(host: HostView, context: Context): Promise<DeployedHaproxy | undefined> {
  return factOf(host, context, askDeployedHaproxy);
}

function side<V>(
  deployed: (found: DeployedHaproxy, host: HostView) => V | undefined,
  wanted: (host: HostView, context: Context) => V | undefined,
): Side<V> {
  return writtenSide({
    program: 'HAProxy',
    part: HAPROXY,
    fact: askDeployedHaproxy,
    isManaged: managesHaproxy,
    deployed: (found, host) => found && deployed(found, host),
    wanted: (host, _, context) => wanted(host, context),
  });
}

/** The ports that Keepalived may check: the health port, and the ports of custom sections. */
export function wantedHealthPorts({ setting }: HostView): readonly number[] {
  const custom = setting(haproxySettings, 'haproxy_extra_config')?.split('\n') ?? [];
  return [setting(haproxySettings, 'haproxy_health_port'), ...boundPorts(custom)];
}

export const healthPorts = side((found) => found.healthPorts, wantedHealthPorts);

export const clientPorts = side(({ fronts }) => fronts, frontsOf);

export const bindAddresses = side(({ addresses }) => addresses, bindAddressesOf);

/** The ports of the brokers' plugins to which HAProxy sends clients. They are the same for all brokers. */
export const usedPluginPorts = side<readonly PluginPort[]>(
  ({ sections }) =>
    sections.flatMap(({ service, links }) =>
      [...links.values()].slice(0, 1).map((link) => ({ plugin: service, ...link })),
    ),
  (host, { group }) => {
    const [broker] = group(host.setting(haproxySettings, 'haproxy_backend_group'));
    return servicesOf(frontsOf(host)).flatMap((plugin) => {
      const link = broker && serviceLink(plugin, broker);
      return link ? { plugin, ...link } : [];
    });
  },
);

/** Each server and port that HAProxy connects to. */
export const destinations = side<readonly Destination[]>(
  (found) => found.destinations,
  (host, { group }) =>
    group(host.setting(haproxySettings, 'haproxy_backend_group')).flatMap((broker) =>
      [
        host.setting(haproxySettings, 'haproxy_backend_port'),
        ...servicesOf(frontsOf(host)).flatMap((service) => serviceLink(service, broker)?.port ?? []),
      ].map((port) => ({ server: serverName(broker.name), port })),
    ),
);

/** Whether `ip_nonlocal_bind` stays on, if ts-play has enabled it. */
export const nonlocalBind = writtenSide({
  program: 'the kernel',
  part: LEFTOVERS,
  fact: askMade,
  isManaged: removesLeftovers,
  deployed: () => true,
  wanted: (host, record) =>
    host.setting(haproxySettings, 'haproxy_front_addresses').length > 0 ||
    !ownItems(host, record).some(({ what }) => what === 'sysctl'),
});
