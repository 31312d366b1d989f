import type { Finding, HostView } from '../../../../lib/index.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { plainVersion } from '../../versions.ts';
import { CONFIRMING } from '../dead-letters/losses.ts';
import { CONFIRMED, canConfirm } from '../dead-letters/strategy.ts';

/** Findings of the linter for designs with which RabbitMQ can lose confirmed messages. */
type Limit = Pick<Finding, 'severity' | 'rule' | 'what' | 'why' | 'next'>;

export const MIRRORED: Limit = {
  severity: 'hint',
  rule: 'mirrored-queues',
  what: 'before RabbitMQ 4.0 this results in mirrored queues',
  why: 'they can lose confirmed messages when a frozen broker resumes, and can lose them or hang in a partial partition',
  next: 'declare queues with x-queue-type: quorum, or build a new cluster with RabbitMQ 4; migrate-queues.ts or blue-green.ts converts existing queues',
};

/** The RabbitMQ version that the inventory selects, if it does. */
export function selectedVersion({ setting }: Pick<HostView, 'setting'>): string | undefined {
  const version = setting(joinSettings, 'rabbit_version') ?? setting(joinSettings, 'rabbit_source')?.series;
  return version && plainVersion(version);
}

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
      next: `use quorum queues with ${CONFIRMING}; a full queue then rejects messages`,
    },
  ];
}
