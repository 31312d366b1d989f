import type { Gate, GateContext, StepContext } from '../../../lib/index.ts';
import {
  deadLettersAtRisk,
  KEEP_DEAD_LETTERS,
  keepsDeadLetters,
} from '../../domain/rabbitmq/dead-letters/gate.ts';
import { healthOf } from '../../domain/rabbitmq/health/gates.ts';
import type { Health } from '../../domain/rabbitmq/health/health.ts';
import { askBroker } from '../../domain/rabbitmq/node/snapshot.ts';
import { readStates, stateRefusals } from '../../domain/rabbitmq/states/read.ts';
import { PARTIAL_CLUSTER } from '../../domain/self-contained-steps.ts';
import { findLeavingNode, type LeavingNode } from './leaver.ts';
import { reasonsAgainst } from './reasons.ts';

/**
 * A gate that checks that a node can be removed safely. The cluster must keep its majority, and no queue may lose its
 * only replica, its last synchronised mirror or its majority. For a play on the brokers that stay.
 * @param lose titles of queues that may be lost
 */
export function mayLeave(host: string, lose: readonly string[] = []): Gate {
  return {
    name: `${host} can leave the cluster without a loss`,
    allow: PARTIAL_CLUSTER,
    at: ['before'],
    async check(context) {
      const [state, brokers] = await Promise.all([
        readLeavingNode(context, host),
        readStates(context, [...context.playHosts, { name: host }]),
      ]);
      if (state === undefined) return ['none of the remaining brokers answers'];
      const { views, leavingNode } = state;
      // If several nodes are lost, one has to leave first.
      const ofOthers = leavingNode.up ? 'scale-in' : undefined;
      const refused = stateRefusals(brokers, (name) => (name === host ? 'scale-in --node' : ofOthers));
      return refused.length > 0 ? refused : reasonsAgainst([...views.values()], leavingNode, lose);
    },
  };
}

/** No dead letters are dropped while a stream changes its leader. Other queues get another member and leader before the node leaves. */
export function leavesDeadLetters(host: string): Gate {
  return {
    name: keepsDeadLetters.name,
    at: ['preflight'],
    async check({ group, query }) {
      const leaving = group('all').filter(({ name }) => name === host);
      const reasons = await deadLettersAtRisk(query, leaving, ({ type }) => type === 'stream');
      return reasons.length === 0 ? [] : [...reasons, KEEP_DEAD_LETTERS];
    },
  };
}

/** Facts of the remaining nodes and the leaving one; undefined if none of the remaining nodes answers. */
export async function readLeavingNode(
  context: Pick<GateContext & StepContext<unknown>, 'playHosts' | 'query'>,
  host: string,
): Promise<{ readonly views: ReadonlyMap<string, Health>; readonly leavingNode: LeavingNode } | undefined> {
  const [views, own] = await Promise.all([
    healthOf(context),
    context.query([{ name: host }], { ...askBroker, fresh: true }),
  ]);
  for (const [name, view] of views) if (!view.running) views.delete(name);
  if (views.size === 0) return undefined;
  return { views, leavingNode: findLeavingNode(host, views, context.playHosts.length, own.get(host)) };
}
