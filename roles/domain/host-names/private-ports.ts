import type { Gate, GateContext, HostView } from '../../../lib/index.ts';
import { askResolved } from '../cluster-address/lookups.ts';
import { withClusterAddresses } from '../cluster-address/resolve.ts';
import { addressFact } from '../keepalived/vip.ts';
import { withPlannedNames } from '../rabbitmq/location/index.ts';
import { brokersOf } from '../rabbitmq/membership/founding-node.ts';
import { hostOfNode } from '../rabbitmq/node/names.ts';
import { askBroker } from '../rabbitmq/node/snapshot.ts';
import { can } from '../rabbitmq/versions/capabilities.ts';
import { DISTRIBUTION_KEY, hasPrivateNodePorts } from '../settings/rabbitmq/listeners.ts';
import { plainVersion } from '../versions.ts';
import { askHostsFile, misleadingTemplate, writesTemplate } from './hosts-file.ts';

/** The way out for a host that cannot bind these ports. */
export const OPEN_NODE_PORTS = `open the ports 4369 and 25672 with "${DISTRIBUTION_KEY}: 0.0.0.0" in rabbit_config_settings`;

/** Other nodes and RabbitMQ's tools connect to the host name in the node name, so that name must resolve to the bound address. */
export const reachesPrivatePorts: Gate = {
  name: "each broker's name resolves to its private ports",
  at: ['preflight'],
  async check(context) {
    const wanted = context.next.filter(hasPrivateNodePorts);
    if (wanted.length === 0) return [];
    const [hosts, files, lookups] = await Promise.all([
      withClusterAddresses(context, wanted, 'ssh'),
      context.query(wanted, askHostsFile),
      misleadingNames(
        context,
        wanted.filter((host) => !writesTemplate(host)),
      ),
    ]);
    const templates = hosts.flatMap((host) => {
      const { name, address } = host;
      const template = misleadingTemplate(host, files.get(name), address);
      if (template === undefined) return [];
      return `${name}: cloud-init rewrites /etc/hosts at every boot, after which the broker would not find its own ports: make "${address} {{fqdn}} {{hostname}}" the first entry of ${template}, or ${OPEN_NODE_PORTS}`;
    });
    return [...templates, ...lookups];
  },
};

/** For brokers without entries in /etc/hosts. On other hosts, an address that the broker does not have may be translated. */
async function misleadingNames(context: GateContext, hosts: readonly HostView[]): Promise<readonly string[]> {
  // A task of the user may still set up the names.
  if (hosts.length === 0 || context.followsOwnTasks?.()) return [];
  const [current, addressed, seen] = await Promise.all([
    brokersOf(context),
    withClusterAddresses(context, hosts, 'ssh'),
    context.query(hosts, addressFact),
  ]);
  const nodes = await withPlannedNames(context, hosts, current);
  const views = await context.query(
    hosts,
    askResolved([...nodes.values()].map(({ node }) => hostOfNode(node))),
  );
  return addressed.flatMap(({ name, address }) => {
    const node = nodes.get(name)?.node;
    if (node === undefined) return [];
    const wrong = [...views].flatMap(([on, view]) => {
      const found = view.get(hostOfNode(node)) ?? [];
      const isOwn = on === name || seen.get(name)?.some((each) => found.includes(each.address));
      return isOwn && !found.includes(address) ? on : [];
    });
    return wrong.length === 0
      ? []
      : `${hostOfNode(node)} does not resolve to its cluster address ${address} on ${wrong.join(', ')}: correct DNS or /etc/hosts, remove rabbit_hosts_entries: false, or ${OPEN_NODE_PORTS}`;
  });
}

/** Why the RabbitMQ that a host has or would get can't bind its private ports. It would not boot with their settings. */
export async function tooOldForPrivatePorts(
  context: Pick<GateContext, 'query' | 'followsOwnTasks'>,
  host: HostView,
): Promise<string | undefined> {
  const node = (await context.query([host], askBroker)).get(host.name);
  const version =
    node &&
    (node.live?.version ??
      (await (await import('../rabbitmq/install/joining-versions.ts')).versionOf(context, host, node)));
  if (!version || can(version, 'privatePorts')) return undefined;
  return `RabbitMQ ${plainVersion(version)} can't bind Erlang distribution to an address, which needs 3.9.10`;
}
