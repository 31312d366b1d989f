import type { HostView } from '../../../../lib/index.ts';
import { entitiesSettings, type Vars } from '../../settings/rabbitmq/entities.ts';
import { copyName, policySettings } from '../../settings/rabbitmq/policy.ts';
import { companionName } from '../dead-letters/strategy.ts';
import type { Named, Policy } from '../entities/entities.ts';
import { can, takesKey } from '../versions/capabilities.ts';
import { variantNames, withExemptions } from './exemptions.ts';
import type { SpecialQueue } from './protection.ts';
import { isForQuorum, type Listed, type QueueDefaults, queueKeys, unasked } from './queue-keys.ts';

type Lists = Pick<Vars, 'rabbit_entities_policies' | 'rabbit_entities_policies_absent'>;

const hasName = (policies: readonly Named[], { vhost, name }: Named): boolean =>
  policies.some((each) => each.vhost === vhost && each.name === name);

/** The names for the copy of a policy. The second one is for inventories that use the first. */
const copyNames = (name: string): readonly string[] => [companionName(name), `${name}-ts-play`];

/** The policies that ts-play may derive from one of the inventory. */
export const derivedFrom = ({ vhost, name }: Named): readonly Named[] =>
  [...copyNames(name), ...[name, ...copyNames(name)].flatMap(variantNames)].map((each) => ({
    vhost,
    name: each,
  }));

/** The keys that the inventory gives for a policy of the cluster; undefined if ts-play has not derived it from the inventory. */
export function declaredKeys({ setting }: HostView, policy: Named): Policy['definition'] | undefined {
  const listed = setting(entitiesSettings, 'rabbit_entities_policies');
  const own =
    listed.find((each) => hasName([each], policy)) ??
    listed.find((each) => hasName(derivedFrom(each), policy));
  if (own !== undefined || setting(policySettings, 'ha_policy_mode') === 'keep') return own?.definition;
  const main = setting(policySettings, 'ha_policy_name');
  const names = [main, copyName(main), companionName(main)].flatMap((name) => [name, ...variantNames(name)]);
  return names.includes(policy.name) ? setting(policySettings, 'ha_policy_definition') : undefined;
}

/** What a cluster has that the derived policies must respect. */
interface Existing {
  readonly policies: readonly Policy[];
  /** The policies without those that the run removes later. Default: all. */
  readonly staying?: readonly Policy[];
  readonly queues?: readonly SpecialQueue[];
}

/**
 * The inventory's policies with the keys of {@link queueKeys}. RabbitMQ ignores a policy with these keys for other queue types, so
 * a policy that is not only for quorum queues stays as it is, and gets a copy with the next higher priority.
 */
export function withQueueKeys(
  lists: Lists,
  defaults: QueueDefaults,
  { policies: existing, staying = existing, queues = [] }: Existing,
): Lists {
  const { vars, version } = defaults;
  if (!takesKey(version, 'dead-letter-strategy')) return lists;
  const { rabbit_entities_policies: listed, rabbit_entities_policies_absent: absent } = lists;
  const named = [...listed, ...absent];
  const derived = named.flatMap(derivedFrom);
  // The policies with which a copy must not tie.
  const fixed: Pick<Policy, 'vhost' | 'name' | 'pattern' | 'priority'>[] = staying
    .filter((each) => !hasName(named, each) && !hasName(derived, each))
    .filter((each) => isForQuorum({ ...each, apply_to: each.applyTo }, version));
  const replaced = new Map<Listed, readonly Listed[]>();
  const forQuorum = listed.filter((each) => isForQuorum(each, version));
  for (const policy of forQuorum.sort((a, b) => b.priority - a.priority)) {
    const { vhost } = policy;
    const keys = queueKeys(policy, defaults);
    const extended = { ...policy, definition: { ...policy.definition, ...Object(keys) } };
    const exempting = (each: Listed) => withExemptions(each, unasked(keys, vars), queues);
    const name = copyNames(policy.name).find((each) => !hasName(named, { vhost, name: each }));
    if (policy.apply_to === 'quorum_queues' || 'dead-letter-strategy' in policy.definition)
      replaced.set(policy, exempting(extended));
    else if (name !== undefined && Object.keys(keys).length > 0) {
      const priority = policy.priority + 1;
      const rivals = fixed.filter((each) => each.vhost === vhost && each.priority === priority);
      const apply_to = can(version, 'applyToTypes') ? 'quorum_queues' : 'queues';
      const pattern = excluding(policy.pattern, rivals);
      replaced.set(policy, [...exempting({ ...extended, name, apply_to, priority, pattern }), policy]);
    }
    // Even a policy with a copy can be without it for a moment, while a run sets the policies one by one.
    fixed.push(policy);
  }
  const policies = listed.flatMap((each) => replaced.get(each) ?? each);
  const outdated = derived.filter(
    (each) => hasName(existing, each) && !hasName([...policies, ...absent], each),
  );
  return { rabbit_entities_policies: policies, rabbit_entities_policies_absent: [...absent, ...outdated] };
}

/** A pattern without the names that these policies match, so that they keep their queues. */
function excluding(pattern: string, others: readonly Pick<Policy, 'pattern'>[]): string {
  const excluded = others.map((each) => `(?![\\s\\S]*(?:${each.pattern}))`).sort();
  return others.length === 0 ? pattern : `^(?=[\\s\\S]*(?:${pattern}))${excluded.join('')}`;
}
