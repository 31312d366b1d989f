import type { StepContext } from '../../lib/index.ts';
import { healthOf } from '../domain/rabbitmq/health/gates.ts';
import { peerFaults } from '../domain/rabbitmq/network/peer-faults.ts';
import type { Peer, PeerView } from '../domain/rabbitmq/network/peers.ts';
import { isAlone, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';

/**
 * Why nodes can't connect to each other. A closed port suggests a firewall only if its broker still runs, so such brokers are
 * asked again: one that was shutting down has answered the first query. A broker that has not joined may lack its entries in
 * /etc/hosts, so site.ts tests its connections.
 */
export async function connectionFaults(
  { query, playHosts }: Pick<StepContext<unknown>, 'query' | 'playHosts'>,
  views: ReadonlyMap<string, PeerView>,
  peers: readonly Peer[],
  nodes: ReadonlyMap<string, Snapshot>,
): Promise<readonly string[]> {
  const unjoined = playHosts.flatMap(({ name, setting }) => {
    const node = nodes.get(name);
    return node && isAlone(node) && setting(joinSettings, 'rabbit_hosts_entries') ? name : [];
  });
  const closed = new Set([...views.values()].flatMap((view) => view.closed.map(({ hostname }) => hostname)));
  const suspects = peers.filter(({ hostname }) => closed.has(hostname));
  const health = await healthOf({
    query,
    playHosts: playHosts.filter(({ name }) => suspects.some(({ host }) => host === name)),
  });
  return peerFaults(
    views,
    peers.filter((peer) => !suspects.includes(peer) || health.get(peer.host)?.running),
    (...pair) => !pair.some((host) => unjoined.includes(host)),
  );
}
