import { defineFact, type HostView, type StepContext, sh } from '../../lib/index.ts';
import { askStatsPages, type ProxyHost } from '../domain/haproxy/facts/stats.ts';
import { askHealth, type Health, type QueueHealth } from '../domain/rabbitmq/health/health.ts';
import { clusterProblems } from '../domain/rabbitmq/health/safety.ts';
import { splitOf } from '../domain/rabbitmq/membership/partition.ts';
import type { QueueSpec } from './client/spec.ts';

/** The state of the cluster at one moment, as its hosts report it. */
export interface ClusterState {
  readonly brokers: readonly HostView[];
  readonly proxies: readonly HostView[];
  readonly health: ReadonlyMap<string, Health>;
  readonly fronts: ReadonlyMap<string, ProxyHost>;
  readonly vip: string;
}

/** Asks all hosts again on each call. The result lacks hosts that don't answer. */
export async function askClusterState(
  { query }: Pick<StepContext<unknown>, 'query'>,
  brokers: readonly HostView[],
  proxies: readonly HostView[],
  vip: string,
): Promise<ClusterState> {
  const [answers, fronts] = await Promise.all([query(brokers, askHealth), askStatsPages({ query }, proxies)]);
  const health = [...answers].flatMap(([host, view]) => (view?.running ? [[host, view] as const] : []));
  return { brokers, proxies, vip, health: new Map(health), fronts };
}

/** The hosts that have the virtual address, according to their kernels. */
export function holdersOf({ fronts, vip }: ClusterState): readonly string[] {
  return [...fronts].flatMap(([host, { addresses }]) => (addresses.includes(vip) ? [host] : []));
}

/** The host whose broker leads a queue. */
export function leaderOf(state: ClusterState, name: QueueName): string | undefined {
  const views = currentViews(state);
  const queue = queueIn(
    views.flatMap((view) => view.queues ?? []),
    name,
  );
  return [...state.health].find(([, view]) => view.node === queue?.leader)?.[0];
}

/** The hosts on the stale side of a partition. */
export function staleHosts({ health }: ClusterState): readonly string[] {
  const split = splitOf([...health.values()]);
  return [...health].flatMap(([host, { node }]) => (split?.stale.includes(node) ? [host] : []));
}

/** The answers of all brokers that are not stale. */
function currentViews(state: ClusterState): readonly Health[] {
  const stale = staleHosts(state);
  return [...state.health].flatMap(([host, view]) => (stale.includes(host) ? [] : [view]));
}

/** The hosts that lead a queue with copies that are not synchronised. */
export function stuckLeaders(state: ClusterState, queues: readonly QueueSpec[]): readonly string[] {
  // The copies on a stale side are missing, but no leader hangs for that.
  if (staleHosts(state).length > 0) return [];
  const [view] = [...state.health.values()];
  const stuck = queues.filter((queue) => {
    const found = queueIn(view?.queues, queue);
    return found !== undefined && found.online.length < found.members.length;
  });
  return [...new Set(stuck.flatMap((queue) => leaderOf(state, queue) ?? []))];
}

/**
 * Why the cluster is not healthy: one clause for each problem with brokers, queues, proxies and the virtual address.
 */
export function unsettled(state: ClusterState, queues: readonly QueueSpec[]): readonly string[] {
  const { brokers, proxies, health, fronts, vip } = state;
  const holders = holdersOf(state);
  const [view] = currentViews(state);
  return [
    ...brokers
      .filter(({ name }) => !health.get(name)?.running)
      .map(({ name }) => `no broker runs on ${name}`),
    ...clusterProblems([...health.values()]),
    ...queues.flatMap((queue) => {
      const found = queueIn(view?.queues, queue);
      if (found === undefined) return [];
      const { online, members, leader } = found;
      if (leader !== null && online.length >= members.length) return [];
      return [`queue ${queue.kind} has ${online.length} of ${members.length} copies synchronised`];
    }),
    ...proxies.flatMap(({ name }) => {
      const servers = fronts.get(name)?.servers;
      if (servers === undefined) return [`HAProxy on ${name} does not answer`];
      return Object.entries(servers)
        .filter(([, state]) => !/^(UP|no check)/.test(state))
        .map(([server, state]) => `HAProxy on ${name} reports ${server} as ${state}`);
    }),
    ...(holders.length === 1 ? [] : [`${vip} is on ${holders.join(' and ') || 'no host'}`]),
  ];
}

type QueueName = Pick<QueueSpec, 'vhost' | 'name'>;

function queueIn(
  queues: readonly QueueHealth[] | null | undefined,
  { vhost, name }: QueueName,
): QueueHealth | undefined {
  return queues?.find((each) => each.vhost === vhost && each.name === name);
}

/** The time on the host's clock, in milliseconds since the epoch. */
export const askClock = defineFact({
  name: 'the time',
  fresh: true,
  script: sh`date +%s%3N`,
  parse: ({ stdout }) => Number(stdout),
});
