import type { Health } from '../domain/rabbitmq/facts/health.ts';
import { isOnHost } from '../domain/rabbitmq/facts/node-names.ts';
import type { Problem } from './causes.ts';
import type { Seen } from './seen.ts';

/** The next step for a host that ts-play can't reach. */
export function reachAgain(host: string): string {
  return `start ${host} or restore SSH access; to replace a dead host, install a new one with the same name and run ts-play site.ts`;
}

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

/** Brokers that run alone although the others form a cluster, for example after a reset or on a new data disk. */
export function standaloneProblems({ health }: Pick<Seen, 'health'>): readonly Problem[] {
  const running = [...health].filter(([, view]) => view.running);
  if (!running.some(([, { members }]) => members.length > 1)) return [];
  return running
    .filter(([, { members }]) => members.length === 1)
    .map(([host, { node }]) => ({
      text: `the broker of ${host} runs as a standalone node, without the cluster's data`,
      next: `mount the data disk of ${host} and restart its broker; if the data is gone, run ts-play site.ts to join it again`,
      explains: [`node ${node}`, 'brokers'],
    }));
}
