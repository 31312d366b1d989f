import type { Gate } from '../../lib/index.ts';
import { withClusterAddresses } from '../domain/cluster-address/resolve.ts';
import { managesFirewall } from '../domain/firewall/step.ts';
import { brokersOf } from '../domain/rabbitmq/brokers.ts';
import { askPeers } from '../domain/rabbitmq/facts/peers.ts';
import { withPlannedNames } from '../domain/rabbitmq/location/index.ts';
import { clustersOf, foundingCluster } from '../domain/rabbitmq/rules/clusters.ts';
import { foundingOf } from '../domain/rabbitmq/rules/founding.ts';
import { nameKindFaults, peerFaults, peersOf } from '../domain/rabbitmq/rules/peers.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';

/**
 * A node that joins and the members find each other's host names and reach each other's ports. Costs nothing if no node joins: then
 * the members are connected already.
 */
export const canConnect: Gate = {
  name: 'the nodes that join and the members can connect to each other',
  at: ['preflight'],
  async check(context) {
    const { playHosts, next, query } = context;
    if (playHosts.some((host) => host.setting(joinSettings, 'rabbit_allow_partial'))) return [];
    const nodes = await brokersOf(context);
    const founding = foundingOf(playHosts);
    const cluster = foundingCluster(clustersOf(nodes, founding), founding);
    const members: readonly string[] = cluster?.hosts ?? [];
    const joins = (host: string) => !members.includes(host) && next.some(({ name }) => name === host);
    const brokers = playHosts.filter(({ name }) => nodes.has(name));
    if (members.length === 0 || !brokers.some(({ name }) => joins(name))) return [];
    const planned = await withPlannedNames(context, next, nodes);
    const joining = brokers.flatMap(({ name }) => {
      const node = planned.get(name)?.node;
      return node !== undefined && joins(name) ? [[name, node] as const] : [];
    });
    const kinds = nameKindFaults(
      members.flatMap((host) => planned.get(host)?.node ?? []),
      new Map(joining),
    );
    if (kinds.length > 0) return kinds;
    // The role opens these ports before a node joins.
    const opened = next.filter(managesFirewall).map(({ name }) => name);
    const peers = peersOf(await withClusterAddresses(context, brokers, 'ssh'), planned, true).map((peer) =>
      opened.includes(peer.host) ? { ...peer, ports: [] } : peer,
    );
    return peerFaults(
      await query(brokers, askPeers(peers)),
      peers,
      (one, other) => joins(one) || joins(other),
    );
  },
};
