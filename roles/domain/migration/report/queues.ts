import { isDeepStrictEqual } from 'node:util';
import { compareVersions } from '../../rabbitmq/rules/versions.ts';
import { blocker, difference, type PlannedQueue, type Remark, size, type Target } from './model.ts';
import { effectiveAfter, type Policies } from './policies.ts';
import type { Survey, SurveyedQueue } from './survey.ts';

/** Arguments that a quorum queue refuses or does not know. */
const CLASSIC_ONLY = /^x-(max-priority|queue-mode|queue-master-locator|queue-version|ha-policy(-params)?)$/;
/** The keys of policies that decide what happens to messages. */
const BEHAVIOUR = [
  ...['message-ttl', 'expires', 'max-length', 'max-length-bytes', 'overflow', 'max-age', 'consumer-timeout'],
  ...['dead-letter-exchange', 'dead-letter-routing-key', 'federation-upstream', 'federation-upstream-set'],
];
const KEEP = 'or keep the queue classic, with one copy: --classic NAME';

export const since = ({ version }: Pick<Target, 'version'>, first: string): boolean =>
  compareVersions(version, first) >= 0;

/** A setting of a queue, by argument or by policy. */
export const settingOf = (queue: SurveyedQueue, key: string): unknown =>
  queue.arguments[`x-${key}`] ?? queue.effective[key];

/** Why a classic queue can't be a quorum queue; undefined if it can. */
export function whyClassic(queue: SurveyedQueue): string | undefined {
  if (queue.exclusive) return 'it is exclusive: it ends with its connection, and so do its messages';
  if (queue.autoDelete) return 'it is auto-delete: it ends with its last consumer, and so do its messages';
  if (!queue.durable) return 'it is not durable';
  if (queue.name.startsWith('amq.')) return 'the broker has named it';
  const isOfPlugin = queue.name.startsWith('mqtt-subscription-') || 'x-internal-purpose' in queue.arguments;
  return isOfPlugin ? 'a plugin declares it' : undefined;
}

/** Whether it must stay classic to work as before. */
export const rejectsToDlx = (queue: SurveyedQueue): boolean =>
  queue.type === 'classic' && settingOf(queue, 'overflow') === 'reject-publish-dlx';

export function planQueue(queue: SurveyedQueue, converts: boolean, target: Target): PlannedQueue {
  const isRefused = (key: string) =>
    converts ? CLASSIC_ONLY.test(key) : key === 'x-queue-version' && since(target, '4.0');
  const dropped = Object.keys(queue.arguments).filter(isRefused);
  const kept = Object.entries(queue.arguments).filter(([key]) => !dropped.includes(key));
  const type = converts ? 'quorum' : queue.type;
  return { queue, converts, dropped, arguments: { ...Object.fromEntries(kept), 'x-queue-type': type } };
}

/** Everything that is different for a queue afterwards. */
export function queueRemarks(
  planned: PlannedQueue,
  survey: Survey,
  target: Target,
  after: Policies,
): readonly Remark[] {
  const { queue, converts } = planned;
  const moves = converts || (target.way === 'blue-green' && !queue.exclusive);
  return [
    ...(converts ? ofConversion(planned, target) : ofRemaining(queue, target)),
    ...ofPolicies(planned, after),
    ...(moves && !queue.running && queue.durable && !queue.autoDelete
      ? [
          blocker(
            'down',
            'it is down or does not answer, so its messages can not be counted or moved',
            'start its node, or delete the queue',
          ),
        ]
      : []),
    ...(moves && queue.messages > 0 ? ofBacklog(queue, survey, target) : []),
  ];
}

/** Nothing uses a queue during the pause, so one with an expiry may be deleted with its messages. */
export function expiryRemarks({ queue }: PlannedQueue, seconds: number): readonly Remark[] {
  const expires = settingOf(queue, 'expires');
  // Busy hosts can take six times the estimate.
  if (typeof expires !== 'number' || expires > seconds * 6000 || queue.exclusive || queue.autoDelete)
    return [];
  const reason = `it expires after ${expires / 1000} s without use, which may happen during the pause, with its messages`;
  return [blocker('expires', reason, 'raise its expiry, or let consumers reduce the backlog')];
}

function ofConversion({ queue, dropped }: PlannedQueue, target: Target): readonly Remark[] {
  const others = dropped.filter((key) => key !== 'x-max-priority');
  return [
    ...(dropped.includes('x-max-priority') ? [priorities(queue, target)] : []),
    ...(others.length > 0
      ? [
          difference(
            'arguments',
            `it loses ${others.join(' and ')}: clients may still send that while the queue exists, but can not create it so`,
            'remove it from the declaration',
          ),
        ]
      : []),
  ];
}

function priorities(queue: SurveyedQueue, target: Target): Remark {
  const has = `it has x-max-priority ${queue.arguments['x-max-priority']}`;
  const remedy = `use one queue for each priority, ${KEEP}`;
  if (!since(target, '4.0'))
    return blocker('priorities', `${has}, and quorum queues of ${target.version} ignore priorities`, remedy);
  const now = since(target, '4.3')
    ? 'has 32 strict priorities, and a message without one counts as 4'
    : 'has two priorities: it delivers two messages above 4 for each other one';
  const create = 'clients can not create it with that argument';
  return difference('priorities', `${has}; a quorum queue ${now}; ${create}`, remedy);
}

function ofRemaining(queue: SurveyedQueue, target: Target): readonly Remark[] {
  if (queue.type !== 'classic') return [];
  const why = whyClassic(queue);
  const refused = (feature: string, what: string) =>
    target.way === 'blue-green' && !(target.permitted[feature] ?? !since(target, '4.3'))
      ? [
          blocker(
            feature,
            `the new cluster refuses ${what}`,
            `change the declaration, or add deprecated_features.permit.${feature}: "true" to rabbit_config_settings of the new brokers`,
          ),
        ]
      : [];
  const copies = 'ha-mode' in queue.effective && !queue.exclusive ? '; it loses its mirrors' : '';
  return [
    why === undefined
      ? difference(
          'classic',
          `it stays classic, with one copy${copies}; so do new queues of its virtual host that are declared without a type`,
          'migrate-queues.ts converts it later',
        )
      : difference('classic', `${why}${copies}`, 'for copies, declare a durable queue with a fixed name'),
    ...(!queue.durable && !queue.exclusive
      ? refused('transient_nonexcl_queues', 'queues that are neither durable nor exclusive')
      : []),
    ...('x-queue-master-locator' in queue.arguments
      ? refused('queue_master_locator', 'x-queue-master-locator')
      : []),
  ];
}

export const overflowBlocker: Remark = blocker(
  'overflow',
  'it has the overflow reject-publish-dlx; a quorum queue would drop its oldest messages instead',
  'change it to reject-publish; if you accept this, the queue stays classic',
);

function ofPolicies({ queue, converts }: PlannedQueue, after: Policies): readonly Remark[] {
  const candidates = effectiveAfter(queue, converts ? 'quorum' : queue.type, after);
  const shown = (value: unknown) => (value === undefined ? 'none' : JSON.stringify(value));
  for (const { name, definition } of candidates) {
    const changes = BEHAVIOUR.filter((key) => !isDeepStrictEqual(queue.effective[key], definition[key])).map(
      (key) => `${key} from ${shown(queue.effective[key])} to ${shown(definition[key])}`,
    );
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

function ofBacklog(queue: SurveyedQueue, survey: Survey, target: Target): readonly Remark[] {
  if (queue.type === 'stream' || queue.name.startsWith('amq.')) {
    const why = queue.type === 'stream' ? 'the offsets of a stream' : 'a name that the broker has chosen';
    const remedy = 'let its consumers finish; if you accept this, its messages stay on the old cluster';
    return [blocker('unmovable', `it has messages, and ${why} can not move to another cluster`, remedy)];
  }
  // The part of its limit that the backlog takes; 0 without a limit.
  const share = Math.max(
    queue.messages / Number(settingOf(queue, 'max-length') ?? Infinity),
    queue.bytes / Number(settingOf(queue, 'max-length-bytes') ?? Infinity) || 0,
  );
  return [
    ...tooLarge(queue, survey, target),
    ...(share > 1
      ? [
          blocker(
            'limit',
            'with its unacknowledged messages it exceeds its length limit, so some would be dropped or refused',
            'raise the limit, or let consumers catch up',
          ),
        ]
      : []),
    difference(
      'exchange',
      'its moved messages keep their routing key, but consumers see the exchange ts-play.moved.QUEUE',
      'if consumers read the exchange, let them empty the queue first',
    ),
    ...(settingOf(queue, 'message-ttl') === undefined
      ? []
      : [difference('ttl', 'the TTL of its moved messages starts again', 'let consumers empty it first')]),
    ...(target.shortestPause && share > 0
      ? [
          (share >= 0.5 ? blocker : difference)(
            'limit',
            'its backlog and new messages together may exceed its length limit, and the broker would drop some',
            'leave out --shortest-pause, or raise the limit',
          ),
        ]
      : []),
  ];
}

/** What the message store adds to a body at most, for properties and framing. */
const ENVELOPE = 131_072;

function tooLarge(
  queue: SurveyedQueue,
  survey: Survey,
  { maxMessageSize: limit }: Target,
): readonly Remark[] {
  if (queue.bytes <= limit || limit >= survey.maxMessageSize) return [];
  const transient = queue.bytes - queue.persistentBytes;
  const average = Math.max(
    queue.bytes / queue.messages,
    transient / Math.max(1, queue.messages - queue.persistentMessages),
  );
  const stored = survey.vhosts.find(({ name }) => name === queue.vhost)?.largest ?? 0;
  const remedy = `let consumers take it, or add max_message_size: ${survey.maxMessageSize} to rabbit_config_settings of the new brokers`;
  const over = `the new cluster takes at most ${size(limit)}`;
  if (average > limit)
    return [blocker('message-size', `it has a message of ${size(average)} or more; ${over}`, remedy)];
  if (queue.type === 'classic' && stored > limit && queue.bytes + ENVELOPE >= stored)
    return [
      blocker(
        'message-size',
        `its virtual host has a message of ${size(stored)}, which may be in it; ${over}`,
        remedy,
      ),
    ];
  // Only the store of classic queues has an index with sizes.
  return queue.type !== 'classic' || transient > limit
    ? [
        difference(
          'message-size',
          `the sizes of its messages are unknown; ${over}, and a larger one stops the move`,
          remedy,
        ),
      ]
    : [];
}
