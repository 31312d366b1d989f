import type { HostView } from '../../../../lib/index.ts';
import { policySettings } from '../../settings/rabbitmq/policy.ts';

/** The keys with which RabbitMQ confirms dead letters. A policy that has them applies only to quorum queues. */
export const CONFIRMED = { 'dead-letter-strategy': 'at-least-once', overflow: 'reject-publish' } as const;

/** The name of the policy that gives these keys to quorum queues if the policy `name` cannot have them. */
export const companionName = (name: string): string => `${name}-dead-letters`;

/** Whether the inventory asks for at-least-once dead-lettering. */
export function isAtLeastOnce({ setting }: Pick<HostView, 'setting'>): boolean {
  return setting(policySettings, 'ha_policy_dead_letter_strategy') === 'at-least-once';
}

/** Whether a policy can get these keys without a change of its meaning. By default, a length limit drops the oldest messages. */
export function canConfirm(definition: Readonly<Record<string, unknown>>): boolean {
  const isLimited = 'max-length' in definition || 'max-length-bytes' in definition;
  if (isLimited && !('overflow' in definition)) return false;
  return Object.entries(CONFIRMED).every(([key, value]) => (definition[key] ?? value) === value);
}
