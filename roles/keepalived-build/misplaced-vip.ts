import type { RoleHost, StepContext } from '../../lib/index.ts';
import { addressesIn } from '../domain/cluster-address/choose.ts';
import { clusterAddresses } from '../domain/cluster-address/resolve.ts';
import { sharesNetwork } from '../domain/keepalived/addresses.ts';
import { addressFact } from '../domain/keepalived/vip.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';

/** Warns for each of these hosts whose first virtual IP does not belong on the interface of its cluster address. */
export async function warnOfMisplacedVip(
  context: StepContext<KeepalivedVars>,
  hosts: readonly RoleHost<KeepalivedVars>[],
): Promise<void> {
  const [seen, addressed] = await Promise.all([
    context.query(hosts, addressFact),
    clusterAddresses(context, hosts, 'ssh'),
  ]);
  for (const host of hosts.map(addressed)) {
    const [vip = ''] = host.vars.keepalived_vips;
    const all = seen.get(host.name) ?? [];
    const used = all.find(({ address }) => address === host.address)?.interface;
    const fitting = addressesIn(vip, host, all).map((each) => each.interface);
    if (used && fitting.length > 0 && !fitting.includes(used))
      context.warn(
        `${host.name} puts the virtual IP ${vip} on ${used}, which has its cluster address, but that subnet is on ${fitting[0]}: correct the cluster address, or set keepalived_interface`,
      );
    const network = host.setting(joinSettings, 'rabbit_cluster_network');
    // An address with the prefix 32 is routed to the host, so it needs no subnet.
    if (
      used &&
      network &&
      vip &&
      fitting.length === 0 &&
      !vip.endsWith('/32') &&
      !sharesNetwork(network, vip)
    )
      context.warn(
        `${host.name} puts the virtual IP ${vip} on ${used}, but it is outside the cluster network ${network}, so clients may not reach it: correct keepalived_vips, or set keepalived_interface`,
      );
  }
}
