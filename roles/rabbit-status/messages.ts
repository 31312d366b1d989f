// The queues in which messages wait for an operator, or can be lost although all brokers run.
import type { HostView } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import { CONFIRMING } from '../domain/rabbitmq/dead-letters/losses.ts';
import { DEAD_LETTERS, PARKED } from '../domain/rabbitmq/dead-letters/names.ts';
import type { Named } from '../domain/rabbitmq/entities/entities.ts';
import { queueTitle } from '../domain/rabbitmq/health/health.ts';
import { declaredKeys } from '../domain/rabbitmq/policies/copies.ts';
import {
  DELIVERY_LIMIT,
  isReachable,
  UNREACHABLE_LIMIT,
} from '../domain/rabbitmq/policies/delivery-limit.ts';
import { dropsHead, hasHigherLimit, isBounded } from '../domain/rabbitmq/policies/exemptions.ts';
import { expiresWhileInUse, NO_RENEWAL } from '../domain/rabbitmq/policies/expiry.ts';
import type { SpecialQueue } from '../domain/rabbitmq/policies/protection.ts';
import { can } from '../domain/rabbitmq/versions/capabilities.ts';
import { policySettings } from '../domain/settings/rabbitmq/policy.ts';
import type { Problem } from './causes.ts';
import type { Details } from './details.ts';
import { isMqttSession } from './mqtt.ts';
import type { Seen } from './seen.ts';

const RUN = 'run ts-play site.ts';

function problem(queues: readonly Named[] | undefined, what: string, next: string): readonly Problem[] {
  if (!queues?.length) return [];
  return [{ text: `${what}: ${few(queues.map(queueTitle).sort())}`, next, follows: ['policy'] }];
}

/** Parked and waiting messages, and the risks that the inventory does not accept. */
export function messageProblems({
  details,
  deadLetters,
  accepted,
  broker,
}: Pick<Seen, 'details' | 'deadLetters' | 'accepted' | 'broker'>): readonly Problem[] {
  const risks = [
    ...problem(
      details?.dropping,
      'these queues drop a message at their delivery limit, because they have no dead-letter exchange',
      `${RUN}; if they remain, add a dead-letter-exchange to their policy, such as ${DEAD_LETTERS} on RabbitMQ 4, or remove their limit`,
    ),
    ...problem(
      deadLetters?.sources,
      'RabbitMQ does not confirm the dead letters of these queues, so a broker that fails can lose some',
      `use quorum queues with ${CONFIRMING}`,
    ),
    ...problem(
      details?.expiring.filter(canExpireInUse),
      `these queues can expire with their messages, because ${NO_RENEWAL}`,
      'declare them without x-expires, or use a virtual host with default_queue_type: classic in rabbit_entities_vhosts',
    ),
    ...(broker ? overridden(withoutDelayQueues(details), broker) : []),
  ];
  return [
    ...parkedProblems(details),
    ...problem(
      details?.waiting,
      'dead letters are accumulating in these queues',
      `check that their dead-letter exchange exists and routes to running queues that are not full, and ${RUN}`,
    ).map((each): Problem => ({ ...each, follows: ['brokers', 'replicas'] })),
    ...(accepted.includes('messages') ? [] : risks).map(({ text, ...rest }) => ({
      ...rest,
      text: `${text}; if that is intended, add messages to rabbit_status_accept`,
    })),
  ];
}

function parkedProblems(details: Details | undefined): readonly Problem[] {
  const counts = (details?.parked ?? []).flatMap(({ vhost, messages }) =>
    messages ? `${messages} on ${vhost}` : [],
  );
  if (counts.length === 0) return [];
  return [
    {
      text: `messages are parked in ${PARKED}, because they reached their delivery limit or are dead letters without a binding: ${few(counts.sort())}`,
      next: `repair their consumer or binding, and run ts-play resend.ts; to discard dead letters on purpose, bind their exchange to a queue with x-max-length: 0 and x-overflow: drop-head, and ${RUN}`,
    },
  ];
}

function canExpireInUse(queue: Details['expiring'][number]): boolean {
  const { consumers, isDelay, isRenewed, messages } = queue;
  if (consumers === null || !expiresWhileInUse(queue) || isMqttSession(queue)) return false;
  return !isRenewed && (isDelay || messages > 0);
}

/** A delay queue has no consumer, and comes and goes between runs of site.ts. */
function withoutDelayQueues(details: Details | undefined): readonly SpecialQueue[] {
  const delays = new Set(details?.expiring.filter(({ isDelay }) => isDelay).map(queueTitle));
  return (details?.special ?? []).filter((queue) => !delays.has(queueTitle(queue)));
}

/** The queues that behave differently than on a plain broker, because of a key that ts-play has added. */
function overridden(queues: readonly SpecialQueue[], host: HostView): readonly Problem[] {
  const limit = host.setting(policySettings, 'ha_policy_delivery_limit');
  const declared = ({ vhost, policy }: SpecialQueue) =>
    policy === null ? undefined : declaredKeys(host, { vhost, name: policy });
  const having = (key: string) =>
    queues.filter((queue) => {
      const keys = declared(queue);
      return keys !== undefined && !(key in keys) && queue.effective?.[key] !== undefined;
    });
  const rejecting = having('overflow').filter(
    ({ effective }) => effective?.['overflow'] === 'reject-publish',
  );
  const isCut = (queue: SpecialQueue) =>
    limit === undefined && hasHigherLimit(queue) && isReachable(queue.effective?.['delivery-limit']);
  const isBlocked = ({ arguments: own, effective }: SpecialQueue) =>
    (({ ...effective, ...own })['dead-letter-exchange'] ?? DEAD_LETTERS) !== DEAD_LETTERS &&
    !('delivery-limit' in own) &&
    effective?.['delivery-limit'] !== undefined &&
    !isReachable(effective['delivery-limit']);
  const hasAskedForNone = (queue: SpecialQueue) =>
    declared(queue) === undefined
      ? queue.effective?.['delivery-limit'] !== UNREACHABLE_LIMIT
      : 'delivery-limit' in Object(declared(queue));
  return [
    ...problem(
      [
        ...rejecting.filter((queue) => isBounded(queue) && dropsHead(queue)),
        ...having('delivery-limit').filter(isCut),
      ],
      'a policy of ts-play overrides x-overflow or x-delivery-limit of these queues',
      `${RUN}; if they remain, give them a policy with these keys in rabbit_entities_policies`,
    ),
    ...problem(
      rejecting.filter((queue) => isBounded(queue) && !('overflow' in queue.arguments)),
      'these queues have a length limit and no x-overflow, so they reject new messages where RabbitMQ would drop the oldest',
      'give them a policy with overflow: drop-head or overflow: reject-publish in rabbit_entities_policies',
    ),
    ...problem(
      queues.filter((queue) => isBlocked(queue) && !hasAskedForNone(queue)),
      'a message that always fails never reaches the dead-letter exchange of these queues, because they have no delivery limit',
      `${limit === undefined ? '' : 'delete ha_policy_delivery_limit, and '}${RUN}; if they remain, add delivery-limit: ${DELIVERY_LIMIT} to their policy`,
    ),
  ];
}

/** @param versions those of all brokers, because each of them may lead such a queue */
export function unlimitedNotes(details: Details | undefined, versions: readonly string[]): readonly string[] {
  const names = (details?.unlimited ?? []).map(queueTitle);
  const version = versions.find((each) => can(each, 'reappliesNoLimit'));
  if (names.length === 0 || version === undefined) return [];
  return [
    `on RabbitMQ ${version}, quorum queues with delivery-limit -1 never expire, and write to disk every 5 s: ${few(names)}; set ${UNREACHABLE_LIMIT} instead of -1. Requeued messages then return to the front of their queue`,
  ];
}
