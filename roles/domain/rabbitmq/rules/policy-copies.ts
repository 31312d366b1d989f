import type { Vars } from '../../settings/rabbitmq/entities.ts';
import { can, takesKey } from '../capabilities.ts';
import { companionName } from '../dead-letters/strategy.ts';
import type { Named, Policy } from '../facts/entities.ts';
import { isForQuorum, type Listed, type QueueDefaults, queueKeys } from './queue-keys.ts';

type Lists = Pick<Vars, 'rabbit_entities_policies' | 'rabbit_entities_policies_absent'>;

const hasName = (policies: readonly Named[], { vhost, name }: Named): boolean =>
  policies.some((each) => each.vhost === vhost && each.name === name);

/** The names for the copy of a policy. The second one is for inventories that use the first. */
export const copyNames = ({ vhost, name }: Named): readonly Named[] =>
  [companionName(name), `${name}-ts-play`].map((each) => ({ vhost, name: each }));

/**
 * The inventory's policies with the keys of {@link queueKeys}. RabbitMQ ignores a policy with these keys for other queue types, so
 * a policy that is not only for quorum queues stays as it is, and gets a copy with the next higher priority.
 * @param staying the existing policies without those that the run removes later
 */
export function withQueueKeys(
  lists: Lists,
  defaults: QueueDefaults,
  existing: readonly Policy[],
  warn: (text: string) => void = () => {},
  staying: readonly Policy[] = existing,
): Lists {
  const { vars, version } = defaults;
  const inherits = vars.ha_policy_inherit;
  const confirms = vars.ha_policy_dead_letter_strategy === 'at-least-once';
  if (!(inherits || confirms) || !takesKey(version, 'dead-letter-strategy')) return lists;
  const { rabbit_entities_policies: listed, rabbit_entities_policies_absent: absent } = lists;
  const named = [...listed, ...absent];
  const namesOf = (policy: Named) => copyNames(policy).slice(0, inherits ? 2 : 1);
  const copies = named.flatMap(namesOf);
  // The policies with which a copy must not tie.
  const fixed: Pick<Policy, 'vhost' | 'name' | 'pattern' | 'priority'>[] = staying
    .filter((each) => !hasName(named, each))
    .filter((each) => (inherits ? !hasName(copies, each) : !each.name.endsWith(companionName(''))))
    .filter((each) => isForQuorum({ ...each, apply_to: each.applyTo }, version));
  const replaced = new Map<Listed, readonly Listed[]>();
  const forQuorum = listed.filter((each) => isForQuorum(each, version));
  for (const policy of forQuorum.sort((a, b) => b.priority - a.priority)) {
    const keys = queueKeys(policy, defaults);
    const extended = { ...policy, definition: { ...policy.definition, ...Object(keys) } };
    const name = namesOf(policy).find((each) => !hasName(named, each));
    const priority = policy.priority + 1;
    const rivals = fixed.filter((each) => each.vhost === policy.vhost && each.priority === priority);
    const [rival] = rivals;
    if (name !== undefined && Object.keys(keys).length > 0) {
      const apply_to = inherits && can(version, 'applyToTypes') ? 'quorum_queues' : 'queues';
      const pattern = excluding(policy.pattern, rivals);
      if (policy.apply_to === 'quorum_queues' || 'dead-letter-strategy' in policy.definition)
        replaced.set(policy, [extended]);
      else if (inherits || rival === undefined)
        replaced.set(policy, [{ ...extended, ...name, apply_to, priority, pattern }, policy]);
      else
        warn(
          `ha_policy_dead_letter_strategy has no effect on the policy ${policy.name} on ${policy.vhost}, because it needs the priority ${priority}, which ${rival.name} has: leave a gap between their priorities`,
        );
    }
    // Even a policy with a copy can be without it for a moment, while a run sets the policies one by one.
    if (inherits || replaced.get(policy)?.length !== 2) fixed.push(policy);
  }
  const policies = listed.flatMap((each) => replaced.get(each) ?? each);
  const outdated = copies.filter(
    (each) => hasName(existing, each) && !hasName([...policies, ...absent], each),
  );
  return { rabbit_entities_policies: policies, rabbit_entities_policies_absent: [...absent, ...outdated] };
}

/** A pattern without the names that these policies match, so that they keep their queues. */
function excluding(pattern: string, others: readonly Pick<Policy, 'pattern'>[]): string {
  const excluded = others.map((each) => `(?![\\s\\S]*(?:${each.pattern}))`).sort();
  return others.length === 0 ? pattern : `^(?=[\\s\\S]*(?:${pattern}))${excluded.join('')}`;
}
