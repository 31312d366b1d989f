import type { Named } from '../../domain/rabbitmq/entities/entities.ts';
import type { Policy } from '../../domain/rabbitmq/node/snapshot.ts';
import { kindsOf } from '../../domain/rabbitmq/policies/apply-to.ts';
import { competing } from '../../domain/rabbitmq/policies/overlap.ts';
import { patternMatches } from '../../domain/rabbitmq/policies/pattern.ts';

/** Patterns that match every name, apart from the broker's own. */
const EVERYTHING = /^(?:\^?(?:\(\?!amq\\\.\))?(?:\.\*)?\$?)$/;

/**
 * Policies that another policy replaces, fully or for some queues. Only one policy applies to a queue.
 * @param queues existing queues, to find patterns that match the same names
 */
export function shadowedPolicies(policies: readonly Policy[], queues: readonly Named[]): readonly string[] {
  return policies.flatMap((policy, index) =>
    policies.flatMap((other, at) => {
      const isSame = other.priority === policy.priority;
      if (other.priority < policy.priority || (isSame && at <= index) || !overlap(policy, other, queues))
        return [];
      const { name, vhost } = policy;
      if (isSame) return [`on ${vhost}, ${competing(name, other.name)}`];
      const isAll = covers(other, policy);
      return [
        `the policy ${name} on ${vhost}${isAll ? '' : `, for names that match ${other.pattern}`}: ${other.name} has a higher priority`,
      ];
    }),
  );
}

/** Keys of policies that an operator policy limits or replaces. */
export function operatedPolicies(
  policies: readonly Policy[],
  operators: readonly Policy[],
  queues: readonly Named[],
): readonly string[] {
  return policies.flatMap((policy) =>
    operators
      .filter((operator) => overlap(policy, operator, queues))
      .flatMap(({ name, definition }) => {
        const keys = Object.keys(policy.definition).filter((key) => Object.hasOwn(definition, key));
        const what = `${keys.join(', ')} of the policy ${policy.name} on ${policy.vhost}`;
        return keys.length === 0 ? [] : [`${what}: the operator policy ${name} also sets this`];
      }),
  );
}

function overlap(one: Policy, other: Policy, queues: readonly Named[]): boolean {
  if (
    one.vhost !== other.vhost ||
    !kindsOf(one.applyTo).some((kind) => kindsOf(other.applyTo).includes(kind))
  )
    return false;
  const isSure = [one.pattern, other.pattern].some((each) => EVERYTHING.test(each));
  return (
    isSure ||
    one.pattern === other.pattern ||
    queues.some(
      ({ vhost, name }) =>
        vhost === one.vhost && patternMatches(one.pattern, name) && patternMatches(other.pattern, name),
    )
  );
}

/** Whether a policy applies to everything that another one applies to. */
function covers(policy: Policy, other: Policy): boolean {
  return (
    (policy.pattern === other.pattern || EVERYTHING.test(policy.pattern)) &&
    kindsOf(other.applyTo).every((kind) => kindsOf(policy.applyTo).includes(kind))
  );
}
