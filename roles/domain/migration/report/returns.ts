import { few } from '../../few.ts';
import { DEAD_LETTERS, PARKED } from '../../rabbitmq/dead-letters/names.ts';
import { DELIVERY_LIMIT, isReachable } from '../../rabbitmq/policies/delivery-limit.ts';
import { can } from '../../rabbitmq/versions/capabilities.ts';
import type { ClusterState, Table } from './cluster-state.ts';
import { difference, type Evaluated, idOfQueue, type PlannedQueue, since, type Target } from './model.ts';
import { effectiveAfter, type Policies } from './policies.ts';
import { settingOf } from './settings.ts';

/** What a quorum queue does with a returned message. A negative limit means none, and loses against a limit. */
function returnsOf(own: Table, policy: Table, broker: Pick<Target, 'version'>) {
  const given = [own['x-delivery-limit'], policy['delivery-limit']].filter((each) => each !== undefined);
  const limits = given.length === 0 && since(broker, '4.0') ? [DELIVERY_LIMIT] : given;
  return {
    isLimited: limits.some(isReachable),
    isNext: !can(broker.version, 'requeuesToEnd') || limits.some((each) => Number(each) >= 0),
  };
}

const CLASSIC = { isLimited: false, isNext: true };

/**
 * What changes for messages that consumers return. A classic queue delivers them next. So does a quorum queue, but it gives them up
 * at its delivery limit. Before 4.3, a quorum queue without a limit puts them at its end.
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
      drops: settingOf(queue, 'dead-letter-exchange', clusterState) === undefined,
      was: converts ? CLASSIC : returnsOf(queue.arguments, queue.effective, clusterState),
      will: effectiveAfter(queue, 'quorum', after).map((each) => returnsOf(table, each.definition, after)),
    }));
  const gaining = all.filter(({ was, will }) => !was.isLimited && will.some(({ isLimited }) => isLimited));
  const toFront = all.filter(({ was, will }) => !was.isNext && will.some(({ isNext }) => isNext));
  const toEnd = all.filter(({ was, will }) => was.isNext && will.some(({ isNext }) => !isNext));
  const dropping = gaining.filter(({ drops }) => drops);
  const names = (some: typeof all) => few(some.map(({ id }) => id));
  const remark = (some: typeof all, rule: string, reason: string, remedy: string) =>
    some.length > 0 ? [{ ...difference(rule, reason, remedy), queues: some.map(({ id }) => id) }] : [];
  const parks = after.policies.some(({ definition }) => definition['dead-letter-exchange'] === DEAD_LETTERS);
  const fate = parks ? `keep it or park it in ${PARKED}` : 'drop it';
  const drops =
    dropping.length > 0 ? `; these queues have no dead-letter exchange, and ${fate}: ${names(dropping)}` : '';
  const matters = {
    'delivery-limit': remark(
      gaining,
      'delivery-limit',
      `quorum queues count returns in the header x-delivery-count, and drop or dead-letter a message that consumers return more often than their delivery-limit (default: ${DELIVERY_LIMIT})${drops}`,
      'give them a dead-letter exchange, or from 4.0 on delivery-limit -1 in their policy',
    ),
    requeue: [
      ...remark(
        toFront,
        'requeue',
        can(after.version, 'requeuesToEnd')
          ? `a quorum queue with a delivery limit delivers a requeued message next; these queues get a limit, and now put such a message behind all others: ${names(toFront)}`
          : `from RabbitMQ 4.3, a quorum queue always delivers a requeued message next; these queues now put such a message behind all others: ${names(toFront)}`,
        `if consumers requeue a message to try it later, ${laterRemedy(after.version)}`,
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

function laterRemedy(version: string): string {
  if (!can(version, 'requeuesToEnd'))
    return 'delay it with the policy keys delayed-retry-type, delayed-retry-min and delayed-retry-max';
  const unlimited = 'set a policy with delivery-limit -1 (ha_policy_delivery_limit)';
  return can(version, 'reappliesNoLimit')
    ? 'use a retry queue, or give them a policy with delivery-limit -1; on this version, such queues never expire'
    : unlimited;
}
