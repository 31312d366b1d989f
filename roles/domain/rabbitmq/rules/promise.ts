import type { Finding } from '../../../../lib/index.ts';
import { AT_LEAST_ONCE } from '../dead-letters/losses.ts';
import { CONFIRMED, canConfirm } from '../dead-letters/strategy.ts';

/** Findings of the linter for designs with which RabbitMQ can lose confirmed messages. */
type Limit = Pick<Finding, 'severity' | 'rule' | 'what' | 'why' | 'next'>;

export const MIRRORED: Limit = {
  severity: 'hint',
  rule: 'mirrored-queues',
  what: 'before RabbitMQ 4.0 this results in mirrored queues',
  why: 'they can lose confirmed messages when a frozen broker resumes, and can lose them or hang in a partial partition',
  next: 'use quorum queues: migrate-queues.ts or blue-green.ts converts a cluster, and a new one needs ha_policy_replication: quorum',
};

/**
 * A finding if a queue with these keys of a policy dead-letters without confirms.
 * @param what as in `the policy jobs`
 * @param isAtLeastOnce whether ha_policy_dead_letter_strategy adds its keys
 */
export function unconfirmedDeadLetters(
  what: string,
  given: Readonly<Record<string, unknown>>,
  isAtLeastOnce: boolean,
): readonly Limit[] {
  const keys: typeof given = {
    ...given,
    ...(isAtLeastOnce && !('ha-mode' in given) && canConfirm(given) && CONFIRMED),
  };
  const isSafe =
    keys['dead-letter-strategy'] === 'at-least-once' &&
    keys['overflow'] === 'reject-publish' &&
    (keys['queue-type'] ?? 'quorum') === 'quorum';
  if (keys['dead-letter-exchange'] === undefined || isSafe) return [];
  return [
    {
      severity: 'hint',
      rule: 'dead-letters-unconfirmed',
      what: `${what} dead-letters at most once`,
      why: 'a broker that fails loses the dead letters in transit, and all that are sent while the target queue is unavailable',
      next: `use quorum queues with ${AT_LEAST_ONCE}, and overflow: reject-publish with a length limit; a full queue then rejects messages`,
    },
  ];
}
