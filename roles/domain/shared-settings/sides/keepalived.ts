import { isIP } from 'node:net';
import type { HostView } from '../../../../lib/index.ts';
import { clusterAddresses } from '../../cluster-address/resolve.ts';
import { askDeployedKeepalived, type DeployedKeepalived, withoutPrefix } from '../../keepalived/deployed.ts';
import { virtualAddresses } from '../../keepalived/instances.ts';
import { vrrpValue } from '../../keepalived/vrrp-lines.ts';
import { addressForVip, askProxyNetworks, firstVip } from '../../keepalived/vrrp-network.ts';
import { KEEPALIVED } from '../../role-parts.ts';
import { haproxySettings } from '../../settings/haproxy.ts';
import { keepalivedSettings, managesKeepalived } from '../../settings/keepalived.ts';
import { type Context, digestOf, factOf, NOTHING, type Side, writtenSide } from '../model.ts';

export function deployedKeepalived(
  host: HostView,
  context: Context,
): Promise<DeployedKeepalived | undefined> {
  return factOf(host, context, askDeployedKeepalived);
}

function side<V>(
  deployed: (found: DeployedKeepalived) => V | undefined,
  wanted: (host: HostView, found: DeployedKeepalived | undefined) => V | undefined,
): Side<V> {
  return writtenSide({
    program: 'Keepalived',
    part: KEEPALIVED,
    fact: askDeployedKeepalived,
    isManaged: managesKeepalived,
    deployed: (found) => found && deployed(found),
    wanted,
  });
}

export const vrrpPassword = side(
  ({ password }) => password,
  ({ setting }) => digestOf(setting(keepalivedSettings, 'keepalived_auth_pass')?.reveal() ?? ''),
);

const router = (id: number, vips: readonly string[]): string => `${id} ${vips.map(withoutPrefix).sort()}`;

/** Each router ID with its virtual IPs. */
export const virtualRouters = side(
  ({ instances }) => instances.map(({ routerId, vips }) => router(routerId, vips)).sort(),
  ({ setting }) =>
    [
      router(
        setting(keepalivedSettings, 'keepalived_virtual_router_id'),
        setting(keepalivedSettings, 'keepalived_vips') ?? [],
      ),
      ...setting(keepalivedSettings, 'keepalived_instances').map((each) =>
        router(each.virtual_router_id, each.vips),
      ),
    ].sort(),
);

export const advertInterval = side(
  ({ instances }) => instances[0]?.advert,
  ({ setting }) => setting(keepalivedSettings, 'keepalived_advert_int'),
);

export const preemption = side(
  ({ instances }) => !instances[0]?.hasNopreempt,
  ({ setting }) => setting(keepalivedSettings, 'keepalived_preempt'),
);

export const usesUnicast = side(
  ({ unicast }) => unicast !== undefined,
  ({ setting }) => setting(keepalivedSettings, 'keepalived_unicast'),
);

/** The role always writes all proxies as peers. */
export const unicastPeers = side<readonly string[] | 'all'>(
  ({ unicast }) => unicast?.peers,
  ({ setting }) => (setting(keepalivedSettings, 'keepalived_unicast') ? 'all' : undefined),
);

const sourceByAddress = side(
  ({ unicast }) => unicast?.source,
  ({ setting, address }, found) => {
    if (!setting(keepalivedSettings, 'keepalived_unicast')) return undefined;
    return isIP(address) ? address : (found?.unicast?.source ?? address);
  },
);

export const unicastSource: Side<string> = {
  ...sourceByAddress,
  async read(host, context, peer) {
    const { proxy, source } = await sourceOf(host, context);
    return sourceByAddress.read(source ? { ...host, address: source.address } : proxy, context, peer);
  },
};

/** Whether VRRP uses the interface with the subnet of the virtual IP. */
export const usesVipInterface: Side<boolean> = {
  program: 'Keepalived',
  parts: [KEEPALIVED],
  async read(host, context) {
    const { source, network } = await sourceOf(host, context);
    const device = network && vrrpValue(network.lines, 'interface');
    if (source === undefined) return NOTHING;
    const deployed = device === undefined ? undefined : device === source.interface;
    return { deployed, after: (isSelected) => isSelected(KEEPALIVED) || deployed };
  },
};

async function sourceOf(host: HostView, context: Context) {
  const [addressed, networks] = await Promise.all([
    clusterAddresses(context, [host], 'ssh'),
    askProxyNetworks(context, [host].filter(managesKeepalived)),
  ]);
  const [proxy, network] = [addressed(host), networks.get(host.name)];
  return { proxy, network, source: network && addressForVip(firstVip(host), proxy, network) };
}

export const virtualIps = side(
  ({ vips }) => vips,
  (host) => virtualAddresses([host]),
);

export const checkedPort = side(
  ({ checkPort }) => checkPort,
  ({ setting }) =>
    setting(keepalivedSettings, 'keepalived_check_port') ?? setting(haproxySettings, 'haproxy_health_port'),
);

/** While a change is unfinished, the files do not show what Keepalived has loaded. */
export const hasUnfinishedChange = side(
  ({ isUnfinished }) => isUnfinished,
  () => false,
);
