import type { Gate, GateContext } from '../../../../lib/index.ts';
import { PARTIAL_CLUSTER } from '../../self-contained-steps.ts';
import type { Playbook } from '../states/reactions.ts';
import { readStates, stateRefusals } from '../states/read.ts';
import { askHealth, type Health } from './health.ts';
import { clusterProblems, lossOfRestart } from './safety.ts';

/**
 * All brokers run, and there is no partition and no alarm. Between batches the cluster has five minutes to get there.
 */
export const healthy: Gate = {
  name: 'the cluster is healthy',
  allow: PARTIAL_CLUSTER,
  within: 300,
  at: ['between', 'after'],
  check: async (context) => clusterProblems([...(await healthOf(context)).values()]),
};

/** The same before the first batch, without waiting. It also requires the brokers' states to allow the playbook. */
export function healthyFor(playbook: Playbook): Gate {
  return { ...healthy, within: 0, at: ['before'], check: (context) => obstacles(context, playbook) };
}

/** The brokers whose states the playbook refuses. If there are none: what their peers report, also about brokers without an answer. */
export async function obstacles(
  { query, playHosts }: Pick<GateContext, 'query' | 'playHosts'>,
  playbook: Playbook,
  without: readonly string[] = [],
): Promise<readonly string[]> {
  const [brokers, views] = await Promise.all([
    readStates({ query }, playHosts),
    healthOf({ query, playHosts }),
  ]);
  const refused = stateRefusals(brokers, () => playbook);
  return refused.length > 0 ? refused : clusterProblems([...views.values()], without);
}

/**
 * When the next hosts restart, the cluster and its queues keep a majority, and mirrored queues a synchronised mirror. One or two
 * brokers can't keep a majority, so what needs one pauses.
 */
export const survives: Gate = {
  name: 'no quorum is lost while the next node is down',
  allow: PARTIAL_CLUSTER,
  within: 300,
  at: ['before', 'between'],
  async check(context) {
    const health = await healthOf(context);
    const leaving = context.next.flatMap(({ name }) => health.get(name)?.node ?? []);
    const staying = [...health].find(([name]) => !context.next.some((host) => host.name === name));
    const view = staying?.[1] ?? [...health.values()][0];
    return view === undefined ? ['no broker answers'] : lossOfRestart(view, leaving, [...health.keys()]);
  },
};

/** The hosts whose brokers run. */
export async function runningHosts(
  context: Pick<GateContext, 'query' | 'playHosts'>,
): Promise<readonly string[]> {
  return [...(await healthOf(context))].flatMap(([host, { running }]) => (running ? [host] : []));
}

/** The health of the cluster as each host's broker sees it. Hosts that don't answer are missing. */
export async function healthOf(
  context: Pick<GateContext, 'query' | 'playHosts'>,
): Promise<Map<string, Health>> {
  const answers = await context.query(context.playHosts, askHealth);
  return new Map([...answers].flatMap(([name, health]) => (health ? [[name, health] as const] : [])));
}
