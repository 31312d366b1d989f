import { isDeepStrictEqual } from 'node:util';
import { type Feature, isRejected, REJECTIONS, remedyOf } from '../../rabbitmq/versions/rejections.ts';
import { ofBacklog } from './backlog.ts';
import type { ClusterState, ObservedQueue } from './cluster-state.ts';
import { whyClassic } from './conversion.ts';
import { KNOWN, remarksOf } from './known.ts';
import { blocker, difference, type PlannedQueue, type Remark, type Target } from './model.ts';
import { effectiveAfter, type Policies } from './policies.ts';
import { BEHAVIOUR, settingOf } from './settings.ts';

/** Everything that is different for a queue afterwards. */
export function queueRemarks(
  planned: PlannedQueue,
  clusterState: ClusterState,
  target: Target,
  after: Policies,
): readonly Remark[] {
  const { queue, converts } = planned;
  const moves = converts || (target.way === 'blue-green' && !queue.exclusive);
  return [
    ...(converts ? ofDropped(planned) : ofRemaining(queue, target)),
    ...ofPolicies(planned, clusterState, after),
    ...(moves && !queue.running && queue.durable && !queue.autoDelete
      ? [
          blocker(
            'down',
            'it is down or does not answer, so its messages cannot be counted or moved',
            'start its node, or delete the queue',
          ),
        ]
      : []),
    ...(moves && queue.messages > 0 ? ofBacklog(queue, clusterState, target) : []),
    ...(moves ? ofSettings(planned, clusterState, target) : []),
  ];
}

/** Its type, its arguments and the keys of its policies. An unknown key is a blocker of its policy, not of each queue. */
function ofSettings(planned: PlannedQueue, clusterState: ClusterState, target: Target): readonly Remark[] {
  const { queue } = planned;
  const setting = (key: string) => settingOf(queue, key, clusterState);
  const move = { ...planned, target, setting };
  const keys = Object.keys(queue.effective).filter((key) => Object.hasOwn(KNOWN.policyKey, key));
  const remarks = [
    ...remarksOf(KNOWN.queueType, 'the queue type', [queue.type], move),
    ...remarksOf(KNOWN.queueArgument, 'the argument', Object.keys(queue.arguments), move),
    ...remarksOf(KNOWN.policyKey, 'the key', keys, move),
  ];
  return [...new Map(remarks.map((each) => [each.reason, each])).values()];
}

function ofDropped({ dropped }: PlannedQueue): readonly Remark[] {
  const others = dropped.filter((key) => key !== 'x-max-priority');
  if (others.length === 0) return [];
  const reason = `it loses ${others.join(' and ')}: clients may still send that while the queue exists, but cannot create the queue with it`;
  return [difference('arguments', reason, 'remove it from the declaration')];
}

function ofRemaining(queue: ObservedQueue, target: Target): readonly Remark[] {
  if (queue.type !== 'classic') return [];
  const why = whyClassic(queue);
  const refused = (feature: Feature) =>
    target.way === 'blue-green' && isRejected(feature, target)
      ? [
          blocker(
            feature,
            `the new cluster rejects ${REJECTIONS[feature].what}`,
            `${remedyOf(feature)} of the new brokers`,
          ),
        ]
      : [];
  const copies = 'ha-mode' in queue.effective && !queue.exclusive ? '; it loses its mirrors' : '';
  return [
    why === undefined
      ? difference(
          'classic',
          `it stays classic and unreplicated${copies}; so do new queues of its virtual host that are declared without a type`,
          'migrate-queues.ts converts it later',
        )
      : difference(
          'classic',
          `${why}${copies}`,
          'for replication, declare a durable queue with a fixed name',
        ),
    ...(!queue.durable && !queue.exclusive ? refused('transient_nonexcl_queues') : []),
    ...('x-queue-master-locator' in queue.arguments ? refused('queue_master_locator') : []),
  ];
}

/** Compares the values that are in force: another policy may apply, or the other one of argument and policy may win. */
function ofPolicies(
  { queue, converts }: PlannedQueue,
  clusterState: ClusterState,
  after: Policies,
): readonly Remark[] {
  const type = converts ? 'quorum' : queue.type;
  const candidates = effectiveAfter(queue, type, after);
  const shown = (value: unknown) => (value === undefined ? 'none' : JSON.stringify(value));
  for (const { name, definition } of candidates) {
    const later = (key: string) => settingOf({ ...queue, type, effective: definition }, key, after);
    const isLimited = (later('max-length') ?? later('max-length-bytes')) !== undefined;
    const changes = BEHAVIOUR.flatMap((key) => {
      const from = settingOf(queue, key, clusterState);
      const to = later(key);
      if (isDeepStrictEqual(from, to)) return [];
      // At-least-once dead-lettering needs this mode, which has no other effect without a limit.
      if (key === 'overflow' && from === 'drop-head' && !isLimited) return [];
      const wins = isDeepStrictEqual(queue.effective[key], definition[key]);
      return `${key} from ${shown(from)} to ${shown(to)}${wins ? ` (x-${key} and the policy disagree, and the other one wins)` : ''}`;
    });
    if (changes.length === 0) continue;
    const which = name === undefined ? 'no policy would apply' : `the policy ${name} would apply`;
    const tie = candidates.length > 1 ? ', or another one of the same priority' : '';
    return [
      blocker(
        'policy',
        `${which}${tie}, which changes ${changes.join(', ')}`,
        'give the queue a policy of a higher priority with the values that it needs; if the inventory sets that policy, see ha_policy_definition, ha_policy_priority and ha_policy_mode: keep',
      ),
    ];
  }
  return [];
}
