import type { Health } from '../domain/rabbitmq/health/health.ts';
import { isOnHost } from '../domain/rabbitmq/node/names.ts';
import type { Seen } from './seen.ts';

/** The node on a broker's host, even if that host does not answer. Undefined if several nodes are possible. */
export function nodeOn(
  host: string,
  { health, brokers }: Pick<Seen, 'health' | 'brokers'>,
): string | undefined {
  const views: readonly Health[] = [...health.values()];
  const silent = [...new Set(views.flatMap(({ members }) => members))].filter(
    (member) => !views.some(({ node }) => node === member),
  );
  const isOnlyCandidate = silent.length === 1 && brokers.length === health.size + 1;
  return health.get(host)?.node ?? silent.find((node) => isOnlyCandidate || isOnHost(node, host));
}
