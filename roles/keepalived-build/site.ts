import type { HostView, RoleHost, StepContext } from '../../lib/index.ts';
import { withPrefix } from '../domain/keepalived/addresses.ts';
import { instancesOn } from '../domain/keepalived/instances.ts';
import { priorities, rankOf } from '../domain/keepalived/priority.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';
import type { Site } from './config.ts';
import { addressOf, interfaceOf, type Network, networkFact } from './network.ts';

/** Reads the network facts of the hosts. Returns a function that gives the site of each host. */
export async function askSites(
  context: StepContext<KeepalivedVars>,
): Promise<(host: RoleHost<KeepalivedVars>) => Site> {
  const names = context.playHosts.map(({ address }) => address);
  const networks = await context.query(context.hosts, networkFact(names));
  const order = priorities(context.playHosts);
  return (host) => {
    const network = networks.get(host.name);
    if (network === undefined) throw new RangeError(`no network facts of ${host.name}`);
    return siteOf(host, network, context.playHosts, order);
  };
}

/** The site of one host, from its variables and network facts. */
export function siteOf(
  host: RoleHost<KeepalivedVars>,
  network: Network,
  playHosts: readonly HostView[],
  order: ReadonlyMap<string, number>,
): Site {
  const { vars } = host;
  const device = vars.keepalived_interface ?? interfaceOf(host, network);
  const assigned = network.addresses.filter((each) => each.interface === device);
  // A virtual address that the host already has must not supply its own prefix.
  const complete = (vip: string) =>
    withPrefix(
      vip,
      assigned.filter(({ address }) => address !== vip),
    );
  return {
    routerId: vars.keepalived_router_id ?? host.name,
    interface: device,
    instances: instancesOn(host.name, vars, order).map((instance) => ({
      ...instance,
      vips: instance.vips.map(complete),
    })),
    unicast: vars.keepalived_unicast
      ? {
          own: addressOf(host, network),
          peers: playHosts.filter(({ name }) => name !== host.name).map((peer) => addressOf(peer, network)),
        }
      : undefined,
    rank: rankOf(host.name, order),
  };
}
