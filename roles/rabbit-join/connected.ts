import type { Gate } from '../../lib/index.ts';
import { withClusterAddresses } from '../domain/cluster-address/resolve.ts';
import { managesFirewall } from '../domain/firewall/step.ts';
import { askHostsFile } from '../domain/host-names/hosts-file.ts';
import { movesOf } from '../domain/host-names/moves.ts';
import { withPlannedNames } from '../domain/rabbitmq/location/index.ts';
import { clustersOf, foundingCluster } from '../domain/rabbitmq/membership/clusters.ts';
import { foundingOf } from '../domain/rabbitmq/membership/founding.ts';
import { brokersOf } from '../domain/rabbitmq/membership/founding-node.ts';
import { nameKindFaults, peerFaults, peersOf } from '../domain/rabbitmq/network/peer-faults.ts';
import { askPeers, type Peer } from '../domain/rabbitmq/network/peers.ts';
import { askPrivatePorts } from '../domain/rabbitmq/network/private-ports.ts';
import { hostOfNode } from '../domain/rabbitmq/node/names.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { hasPrivatePorts } from '../domain/settings/rabbitmq/listeners.ts';

/**
 * A node that joins and the members find each other's host names and reach each other's ports. So does a member whose entry in
 * /etc/hosts would change. Otherwise no port is tested, because the members are connected already.
 */
export const canConnect: Gate = {
  name: 'the nodes that join and the members can connect to each other',
  at: ['preflight'],
  async check(context) {
    const { playHosts, next, query } = context;
    if (playHosts.some((host) => host.setting(joinSettings, 'rabbit_allow_partial'))) return [];
    const writing = next.filter((host) => host.setting(joinSettings, 'rabbit_hosts_entries'));
    const [nodes, files, addressed, rebinding, ports] = await Promise.all([
      brokersOf(context),
      query(writing, askHostsFile),
      withClusterAddresses(context, playHosts, 'ssh'),
      movesOf(context, playHosts),
      query(next.filter(hasPrivatePorts), askPrivatePorts),
    ]);
    const founding = foundingOf(playHosts);
    const cluster = foundingCluster(clustersOf(nodes, founding), founding);
    const members: readonly string[] = cluster?.hosts ?? [];
    const joins = (host: string) => !members.includes(host) && next.some(({ name }) => name === host);
    const brokers = addressed.filter(({ name }) => nodes.has(name));
    const moves = (on: string, peer: string) => {
      const rows = on === peer || !members.includes(peer) ? undefined : files.get(on)?.rows;
      const entry = rows?.find((row) => row.includes(hostOfNode(nodes.get(peer)?.node ?? ''), 1));
      return rows !== undefined && entry?.[0] !== brokers.find(({ name }) => name === peer)?.address;
    };
    const isDue = brokers.some(({ name }) => joins(name) || writing.some((on) => moves(on.name, name)));
    if (members.length === 0 || !isDue) return [];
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
    // The role opens these ports before a node joins. Private ports open on a new address with the restart.
    const opened = [...next.filter(managesFirewall).map(({ name }) => name), ...rebinding.keys()];
    const movesEpmd = ({ host, hostname }: Peer) => (ports.get(host)?.recorded ?? hostname) !== hostname;
    const peers = peersOf(brokers, planned, true).map((peer) =>
      opened.includes(peer.host) || movesEpmd(peer) ? { ...peer, ports: [] } : peer,
    );
    return peerFaults(
      await query(brokers, askPeers(peers)),
      peers,
      (one, other) => joins(one) || joins(other) || moves(one, other),
    );
  },
};
