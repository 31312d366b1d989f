import type { Gate, GateContext, HostView } from '../../../lib/index.ts';
import { withClusterAddresses } from '../cluster-address/resolve.ts';
import { can } from '../rabbitmq/capabilities.ts';
import { askBroker } from '../rabbitmq/facts/snapshot.ts';
import { hasPrivatePorts } from '../settings/rabbitmq/listeners.ts';
import { plainVersion } from '../versions.ts';
import { askHostsFile, misleadingTemplate } from './hosts-file.ts';

/** RabbitMQ's tools connect to the host name in the node name, so that name must keep resolving to the bound address. */
export const reachesPrivatePorts: Gate = {
  name: "each broker's name resolves to its private ports",
  at: ['preflight'],
  async check(context) {
    const wanted = context.next.filter(hasPrivatePorts);
    if (wanted.length === 0) return [];
    const [hosts, files] = await Promise.all([
      withClusterAddresses(context, wanted, 'ssh'),
      context.query(wanted, askHostsFile),
    ]);
    return hosts.flatMap((host) => {
      const { name, address } = host;
      const template = misleadingTemplate(host, files.get(name), address);
      if (template === undefined) return [];
      return `${name}: cloud-init rewrites /etc/hosts at every boot, after which the broker would not find its own ports: make "${address} {{fqdn}} {{hostname}}" the first entry of ${template}, or set rabbit_config_private_ports: false`;
    });
  },
};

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
