import type { HostView } from '../../../lib/index.ts';
import { hostOfNode } from '../rabbitmq/node/names.ts';
import { askBroker, knownMembers } from '../rabbitmq/node/snapshot.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import type { Context } from './hosts.ts';
import { askResolved } from './lookups.ts';

/**
 * By host: the addresses to which the other members resolve the host name in its node name. Without entries in /etc/hosts, the
 * name also decides for a broker that has not joined yet.
 */
export async function reachedAddresses(
  { query }: Context,
  hosts: readonly HostView[],
  brokers: readonly HostView[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  if (hosts.length === 0) return new Map();
  const nodes = await query(brokers, askBroker);
  const lookups = hosts.flatMap(({ name, setting }) => {
    const node = nodes.get(name)?.node;
    if (node === undefined) return [];
    const members = [...nodes].filter(([peer, own]) => peer !== name && knownMembers(own).includes(node));
    const peers = setting(joinSettings, 'rabbit_hosts_entries') ? members : [...nodes];
    return peers.length === 0 ? [] : { name, hostname: hostOfNode(node), peers: peers.map(([peer]) => peer) };
  });
  if (lookups.length === 0) return new Map();
  const views = await query(brokers, askResolved(lookups.map(({ hostname }) => hostname)));
  return new Map(
    lookups.map(({ name, hostname, peers }) => [
      name,
      peers.flatMap((peer) => views.get(peer)?.get(hostname) ?? []),
    ]),
  );
}
