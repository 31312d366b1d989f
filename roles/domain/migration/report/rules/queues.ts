import { isReachable } from '../../../rabbitmq/policies/delivery-limit.ts';
import { expiresWhileInUse, NO_RENEWAL } from '../../../rabbitmq/policies/expiry.ts';
import { blocker, difference, KEEP, type PlannedQueue, type Remark, since, type Target } from '../model.ts';

/** A queue that is converted or moves to a new cluster. */
interface Move extends PlannedQueue {
  readonly target: Target;
  /** The value that is in force now, by the key of a policy. */
  setting(key: string): unknown;
}

/** What the headers and properties of a message are assumed to take at most, in bytes. */
const HEADERS = 4096;

export function priorities({ queue, converts, target }: Move): Remark | undefined {
  if (!converts) return undefined;
  const has = `it has x-max-priority ${queue.arguments['x-max-priority']}`;
  const remedy = `use one queue for each priority, or ${KEEP}`;
  if (!since(target, '4.0'))
    return blocker('priorities', `${has}, and quorum queues of ${target.version} ignore priorities`, remedy);
  const now = since(target, '4.3')
    ? 'has 32 strict priorities, and a message without one is treated as 4'
    : 'has two priorities: it delivers two messages above 4 for each other one';
  const create = 'a full queue drops other messages; clients cannot create it with that argument';
  return difference('priorities', `${has}; a quorum queue ${now}; ${create}`, remedy);
}

/** A declaration renews the expiry of a classic queue, but not of a quorum queue. */
export function renewal({ queue, converts, setting }: Move): Remark | undefined {
  if (!converts) return undefined;
  const has = `it expires after ${Number(setting('expires')) / 1000} s without use`;
  return !expiresWhileInUse(queue)
    ? difference(
        'renewal',
        `${has}; ${NO_RENEWAL}, only consuming does`,
        `if its consumers may be disconnected for that long, ${KEEP}`,
      )
    : blocker(
        'renewal',
        `${has} and has no consumer; ${NO_RENEWAL}, so it would be deleted with its messages`,
        KEEP,
      );
}

export function zero({ converts, setting }: Move): Remark | undefined {
  const keys = ['message-ttl', 'max-length', 'max-length-bytes'].filter((key) => setting(key) === 0);
  if (!converts || keys.length === 0) return undefined;
  const reason = `it has ${keys.join(' and ')} 0, and a quorum queue may drop a message although a consumer waits for it`;
  return blocker('zero', reason, KEEP);
}

export function rejection({ converts, setting }: Move): Remark | undefined {
  if (!converts || setting('overflow') !== 'reject-publish') return undefined;
  return difference(
    'reject-publish',
    'as a quorum queue it takes messages beyond its limit before it rejects any, and then rejects them until it has fallen to 80 % of the limit',
    `if the limit must be exact, ${KEEP}`,
  );
}

export function headerBytes({ queue, arguments: table, target, setting }: Move): Remark | undefined {
  if (table['x-queue-type'] !== 'quorum' || !since(target, '4.3')) return undefined;
  const mayExceed = queue.bytes + queue.messages * HEADERS > Number(setting('max-length-bytes'));
  return (mayExceed ? blocker : difference)(
    'header-bytes',
    `from 4.3 on, max-length-bytes of a quorum queue counts headers and properties too${mayExceed ? ', so its backlog may exceed the limit and lose messages' : ''}`,
    'raise the limit, or let consumers catch up',
  );
}

export function singleActive({ queue, converts }: Move): Remark | undefined {
  if (!converts || queue.arguments['x-single-active-consumer'] !== true) return undefined;
  return difference(
    'single-active',
    'a quorum queue with a single active consumer rejects basic.get, with error 405',
    `consume instead, or ${KEEP}`,
  );
}

/** A policy may have it for all types of queues. */
export function deliveryLimit({ converts, setting }: Move): Remark | undefined {
  const limit = Number(setting('delivery-limit'));
  if (!converts || !isReachable(limit)) return undefined;
  const reason = `its policy has delivery-limit ${limit}, which a classic queue ignores; a quorum queue drops or dead-letters a message that is returned more often`;
  return difference(
    'own-delivery-limit',
    reason,
    `raise the limit, give it a dead-letter exchange, or ${KEEP}`,
  );
}

export function consumerTimeout({ target, setting }: Move): Remark | undefined {
  if (target.way !== 'blue-green') return undefined;
  const reason = `it has a consumer timeout of ${Number(setting('consumer-timeout')) / 1000} s, which brokers before 3.12 ignore; the new brokers close the channel of a slower consumer`;
  return difference('consumer-timeout', reason, 'raise it above the time of the longest job');
}

export function firstVersion({ converts, dropped }: Move): Remark | undefined {
  if (converts || !dropped.includes('x-queue-version')) return undefined;
  const reason = 'it has x-queue-version 1, and from 4.3 on the broker rejects such a declaration';
  return blocker('queue-version', reason, 'remove that argument from the declaration');
}
