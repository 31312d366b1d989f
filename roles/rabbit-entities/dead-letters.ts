import type { StepContext } from '../../lib/index.ts';
import { reaches, takesKey } from '../domain/rabbitmq/capabilities.ts';
import { CONFIRMED, canConfirm, companionName } from '../domain/rabbitmq/dead-letters/strategy.ts';
import type { Named } from '../domain/rabbitmq/facts/entities.ts';
import type { Live } from '../domain/rabbitmq/facts/snapshot.ts';
import { kindsOf } from '../domain/rabbitmq/rules/apply-to.ts';
import type { Vars } from '../domain/settings/rabbitmq/entities.ts';

type Listed = Vars['rabbit_entities_policies'][number];
type Scope = { readonly apply_to: string; readonly definition: object };

const hasName = (policies: readonly Named[], { vhost, name }: Named) =>
  policies.some((each) => each.vhost === vhost && each.name === name);
const companionOf = ({ vhost, name }: Named): Named => ({ vhost, name: companionName(name) });

/**
 * The variables with at-least-once dead-lettering in their policies. RabbitMQ ignores a policy with these keys for other queue
 * types, so a policy that is not only for quorum queues stays as it is, and gets a companion with the next higher priority.
 */
export function withConfirmedDeadLetters(
  { warn }: Pick<StepContext<unknown>, 'warn'>,
  vars: Vars,
  live: Pick<Live, 'version' | 'policies'> | undefined,
): Vars {
  const version = live?.version;
  if (!version || !takesKey(version, 'dead-letter-strategy')) return vars;
  const { rabbit_entities_policies: listed, rabbit_entities_policies_absent: absent } = vars;
  const [named, existing] = [[...listed, ...absent], live.policies ?? []];
  const isForQuorum = ({ apply_to, definition }: Scope) =>
    kindsOf(apply_to).includes('quorum_queues') &&
    Object.keys(definition).every((key) => reaches(version, key, 'quorum'));
  // The policies that keep their priority for quorum queues. A companion must not tie with one of them.
  const fixed = existing
    .filter((each) => !hasName(named, each) && !each.name.endsWith(companionName('')))
    .filter(({ applyTo, definition }) => isForQuorum({ apply_to: applyTo, definition }))
    .map(({ vhost, name, priority }) => ({ vhost, name, priority }));
  const replaced = new Map<Listed, readonly Listed[]>();
  for (const policy of listed.filter(isForQuorum).sort((a, b) => b.priority - a.priority)) {
    const confirmed = { ...policy, definition: { ...policy.definition, ...CONFIRMED } };
    const companion: Listed = {
      ...confirmed,
      ...companionOf(policy),
      apply_to: 'queues',
      priority: policy.priority + 1,
    };
    const rival = fixed.find(
      ({ vhost, priority }) => vhost === policy.vhost && priority === companion.priority,
    );
    if (canConfirm(policy.definition) && !hasName(named, companion)) {
      if (policy.apply_to === 'quorum_queues' || 'dead-letter-strategy' in policy.definition)
        replaced.set(policy, [confirmed]);
      else if (rival === undefined) replaced.set(policy, [companion, policy]);
      else
        warn(
          `ha_policy_dead_letter_strategy has no effect on the policy ${policy.name} on ${policy.vhost}, because it needs the priority ${rival.priority}, which ${rival.name} has: leave a gap between their priorities`,
        );
    }
    if (!replaced.get(policy)?.includes(companion)) fixed.push(policy);
  }
  const policies = listed.flatMap((each) => replaced.get(each) ?? each);
  const outdated = named
    .map(companionOf)
    .filter((each) => hasName(existing, each) && !hasName([...policies, ...absent], each));
  return {
    ...vars,
    rabbit_entities_policies: policies,
    rabbit_entities_policies_absent: [...absent, ...outdated],
  };
}
