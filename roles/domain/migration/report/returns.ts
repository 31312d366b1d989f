import { few } from '../../few.ts';
import type { ClusterState, Table } from './cluster-state.ts';
import { difference, type Evaluated, idOfQueue, type PlannedQueue, since, type Target } from './model.ts';
import { effectiveAfter, type Policies } from './policies.ts';
import { settingOf } from './settings.ts';

/** The default of RabbitMQ 4. */
const DELIVERY_LIMIT = 20;

/** Whether a quorum queue has a delivery limit. A negative value means none, and loses against a limit. */
function isLimited(own: Table, policy: Table, broker: Pick<Target, 'version'>): boolean {
  const given = [own['x-delivery-limit'], policy['delivery-limit']].filter((each) => each !== undefined);
  return given.length === 0 ? since(broker, '4.0') : given.some((each) => Number(each) >= 0);
}

/**
 * What changes for messages that consumers return. A quorum queue with a delivery limit delivers them first, as a classic queue does,
 * but gives them up at that limit. One without a limit puts them at its end.
 */
export function evaluateReturns(
  clusterState: ClusterState,
  queues: readonly PlannedQueue[],
  after: Policies,
): readonly Evaluated[] {
  const all = queues
    .filter((each) => each.arguments['x-queue-type'] === 'quorum')
    .map(({ queue, converts, arguments: table }) => ({
      id: idOfQueue(queue),
      converts,
      drops: settingOf(queue, 'dead-letter-exchange', clusterState) === undefined,
      wasLimited: !converts && isLimited(queue.arguments, queue.effective, clusterState),
      limited: effectiveAfter(queue, 'quorum', after).map((each) => isLimited(table, each.definition, after)),
    }));
  const gaining = all.filter(({ wasLimited, limited }) => !wasLimited && limited.includes(true));
  const toFront = gaining.filter(({ converts }) => !converts);
  const toEnd = all.filter((each) => (each.converts || each.wasLimited) && each.limited.includes(false));
  const dropping = gaining.filter(({ drops }) => drops);
  const names = (some: typeof all) => few(some.map(({ id }) => id));
  const remark = (some: typeof all, rule: string, reason: string, remedy: string) =>
    some.length > 0 ? [{ ...difference(rule, reason, remedy), queues: some.map(({ id }) => id) }] : [];
  const drops =
    dropping.length > 0 ? `; these queues have no dead-letter exchange, and drop it: ${names(dropping)}` : '';
  const matters = {
    'delivery-limit': remark(
      gaining,
      'delivery-limit',
      `quorum queues count returns in the header x-delivery-count, and drop or dead-letter a message that consumers return more often than their delivery-limit (default: ${DELIVERY_LIMIT})${drops}`,
      'give them a dead-letter exchange, or from 4.0 on a policy with delivery-limit -1 (ha_policy_delivery_limit)',
    ),
    requeue: [
      ...remark(
        toFront,
        'requeue',
        `a quorum queue with a delivery limit delivers a requeued message next; these queues get a limit, and now put such a message behind all others: ${names(toFront)}`,
        'if consumers requeue a message to try it later, set a policy with delivery-limit -1 (ha_policy_delivery_limit)',
      ),
      ...remark(
        toEnd,
        'requeue',
        `a quorum queue without a delivery limit puts a requeued message behind all others; these queues will have no limit, and now deliver such a message next: ${names(toEnd)}`,
        'if the order matters, set a policy with a high delivery-limit (ha_policy_delivery_limit)',
      ),
    ],
  };
  return Object.entries(matters).flatMap(([name, remarks]) =>
    remarks.length > 0 ? ({ kind: 'cluster', name, remarks } as const) : [],
  );
}
