import { isIP } from 'node:net';
import type { HostView } from '../../../../lib/index.ts';
import { clusterAddresses } from '../../cluster-address/resolve.ts';
import { managesFirewall } from '../../firewall/step.ts';
import { serverName } from '../../haproxy/names.ts';
import { askMade, ownItems } from '../../ownership/on-host.ts';
import { HAPROXY_FIREWALL, JOIN, type Part } from '../../role-parts.ts';
import { type Context, factOf, NOTHING, type Side, type Values } from '../model.ts';
import { deployedHaproxy } from './haproxy.ts';

/** `needed`: a role has opened every port that the inventory needs. */
type OpenPorts = readonly number[] | 'needed';

export function allows(open: OpenPorts, port: number): boolean {
  return open === 'needed' || open.includes(port);
}

/** The ports that a proxy's managed firewall opens to clients. */
export const openClientPorts: Side<OpenPorts> = {
  program: 'the firewall',
  parts: [HAPROXY_FIREWALL],
  async read(proxy, context) {
    const rules = await recordedRules(proxy, context);
    if (rules.length === 0) return NOTHING;
    const inUse = (await deployedHaproxy(proxy, context))?.fronts ?? [];
    return openedBy(HAPROXY_FIREWALL, [...inUse, ...rules]);
  },
};

/** The ports that a broker's managed firewall opens to a proxy. */
export const openBrokerPorts: Side<OpenPorts> = {
  program: 'the firewall',
  parts: [JOIN],
  isPerPeer: true,
  async read(broker, context, proxy) {
    const rules = broker.name === proxy.name ? [] : await recordedRules(broker, context);
    if (rules.length === 0) return NOTHING;
    const inUse = (await deployedHaproxy(proxy, context))?.destinations ?? [];
    const { address } = (await clusterAddresses(context, [proxy], 'ssh'))(proxy);
    // A rule for a network, or a proxy with a host name, is assumed to match.
    const mayMatch = (from = '') => !isIP(from) || !isIP(address) || from === address;
    return openedBy(JOIN, [
      ...inUse.filter(({ server }) => server === serverName(broker.name)),
      ...rules.filter(({ from }) => mayMatch(from)),
    ]);
  },
};

/** The rules that ts-play has added. Empty on a host without an active, managed firewall. */
async function recordedRules(
  host: HostView,
  context: Context,
): Promise<readonly { port: number; from: string | undefined }[]> {
  const record = managesFirewall(host) ? await factOf(host, context, askMade) : undefined;
  return ownItems(host, record).flatMap((item) =>
    item.what === 'firewall rule' ? { port: Number(item.port), from: item.from } : [],
  );
}

function openedBy(part: Part, open: readonly { readonly port: number }[]): Values<OpenPorts> {
  const deployed = open.map(({ port }) => port);
  return { deployed, after: (isSelected) => (isSelected(part) ? 'needed' : deployed) };
}
