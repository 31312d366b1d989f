import type { Vars } from '../../settings/rabbitmq/policy.ts';
import { takesKey } from '../versions/capabilities.ts';

/** The keys with which RabbitMQ confirms dead letters. A policy that has them applies only to quorum queues. */
export const CONFIRMED = { 'dead-letter-strategy': 'at-least-once', overflow: 'reject-publish' } as const;

/** The name of the policy that gives these keys to quorum queues if the policy `name` cannot have them. */
export const companionName = (name: string): string => `${name}-dead-letters`;

/** Whether quorum queues get these keys. An adopted cluster gets them only if its inventory asks. */
export function hasConfirms(vars: Vars, version: string): boolean {
  const usual = vars.ha_policy_mode === 'keep' ? 'at-most-once' : 'at-least-once';
  return (
    (vars.ha_policy_dead_letter_strategy ?? usual) === 'at-least-once' &&
    takesKey(version, 'dead-letter-strategy')
  );
}

/**
 * Whether a policy has a length limit with which RabbitMQ removes the oldest messages, although it does not say so. A dead-letter
 * exchange does not make that safe: RabbitMQ does not confirm these dead letters, and drops them if their target is missing or down.
 */
export function dropsUnasked(definition: Readonly<Record<string, unknown>>): boolean {
  return ('max-length' in definition || 'max-length-bytes' in definition) && !('overflow' in definition);
}

/** What to do about {@link dropsUnasked}. */
export const OVERFLOW_CHOICE =
  'add overflow: reject-publish to reject new messages when a queue is full, or overflow: drop-head to drop its oldest ones';

/** Whether a policy can get the keys {@link CONFIRMED} without a change of its meaning. */
export function canConfirm(definition: Readonly<Record<string, unknown>>): boolean {
  if (dropsUnasked(definition)) return false;
  return Object.entries(CONFIRMED).every(([key, value]) => (definition[key] ?? value) === value);
}
