import type { StepContext } from '../../lib/index.ts';
import type { Peer, PeerView } from '../domain/rabbitmq/facts/peers.ts';
import { healthOf } from '../domain/rabbitmq/gates/cluster.ts';
import { peerFaults } from '../domain/rabbitmq/rules/peers.ts';

/**
 * Why nodes can't connect to each other. A closed port suggests a firewall only if its broker still runs, so such brokers are
 * asked again: one that was shutting down has answered the first query.
 */
export async function connectionFaults(
  { query, playHosts }: Pick<StepContext<unknown>, 'query' | 'playHosts'>,
  views: ReadonlyMap<string, PeerView>,
  peers: readonly Peer[],
): Promise<readonly string[]> {
  const closed = new Set([...views.values()].flatMap((view) => view.closed.map(({ hostname }) => hostname)));
  const suspects = peers.filter(({ hostname }) => closed.has(hostname));
  const health = await healthOf({
    query,
    playHosts: playHosts.filter(({ name }) => suspects.some(({ host }) => host === name)),
  });
  return peerFaults(
    views,
    peers.filter((peer) => !suspects.includes(peer) || health.get(peer.host)?.running),
  );
}
