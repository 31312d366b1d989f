import type { Gate, GateContext, HostView } from '../../../../lib/index.ts';
import { few } from '../../few.ts';
import { PARTIAL_CLUSTER } from '../../self-contained-steps.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { askHealth, type QueueHealth, queueTitle } from '../health/health.ts';
import { CONFIRMING, lostDeadLetters } from './losses.ts';
import { askDeadLetters, askFilledSources } from './topology.ts';

const ALLOW = 'rabbit_allow_lost_dead_letters';

/** What to do about {@link deadLettersAtRisk}. */
export const KEEP_DEAD_LETTERS = `to keep these dead letters, let quorum queues send them, with ${CONFIRMING}; or send them to a quorum queue with 3 members. To accept their loss, add: -e ${ALLOW}=true`;

/**
 * The dead letters that the restarts of these hosts would lose, unless the variables allow that.
 * @param counts selects the queues that get them
 */
export async function deadLettersAtRisk(
  query: GateContext['query'],
  hosts: readonly HostView[],
  counts?: (target: QueueHealth) => boolean,
): Promise<readonly string[]> {
  const asked = hosts.filter((host) => !host.setting(joinSettings, ALLOW));
  const health = await query(asked, askHealth);
  const views = asked.flatMap(({ name }) => {
    const view = health.get(name);
    return view?.running ? [{ name, view }] : [];
  });
  // Standalone brokers are clusters of their own. Of the members of one, the first is asked.
  const firsts = views.filter(
    ({ view }, i) => !views.slice(0, i).some((each) => each.view.members.includes(view.node)),
  );
  const answers = await query(firsts, askDeadLetters);
  const nodes = views.map(({ view }) => view.node);
  return firsts.flatMap(({ name, view }) => {
    const found = answers.get(name);
    return found === undefined
      ? [`the routes of dead letters could not be read on ${name}`]
      : lostDeadLetters(found, view, nodes, counts);
  });
}

/** No restart drops dead letters. The preflight looks at all hosts, so that a run does not end half-way. */
export const keepsDeadLetters: Gate = {
  name: 'no dead letters are lost',
  allow: PARTIAL_CLUSTER,
  at: ['preflight', 'between'],
  async check(context) {
    const reasons = await deadLettersAtRisk(context.query, context.next);
    return reasons.length === 0 ? [] : [...reasons, KEEP_DEAD_LETTERS];
  },
};

/**
 * A message that expires during a stop is dead-lettered at the next start, possibly before its target has a leader. A TTL can be
 * a property of the message, so every source with messages is at risk.
 */
export const keepsRetries: Gate = {
  name: 'protection of retry queues',
  allow: PARTIAL_CLUSTER,
  at: ['before'],
  async check({ query, next, raise }) {
    const asked = next.filter((host) => !host.setting(joinSettings, ALLOW));
    const filled = [...(await query(asked, askFilledSources)).values()].flatMap((queues) => queues ?? []);
    if (filled.length > 0)
      raise?.(
        `messages that expire while the cluster stops or starts can be lost from ${few(filled.map(queueTitle).sort())} (quorum queues are safe with ${CONFIRMING})`,
        'unprotected-retry-queue',
      );
    return [];
  },
};
