// Only one policy applies to a queue, so a policy of the inventory has to repeat the keys of the replication policy.
import type { HostView } from '../../../../lib/index.ts';
import { few } from '../../few.ts';
import { entitiesSettings, type Vars } from '../../settings/rabbitmq/entities.ts';
import { type Vars as PolicyVars, policySettings } from '../../settings/rabbitmq/policy.ts';
import { varsOf } from '../../vars-of.ts';
import { can, reaches, takesKey } from '../capabilities.ts';
import { CONFIRMED, canConfirm } from '../dead-letters/strategy.ts';
import type { Policy } from '../facts/entities.ts';
import { kindsOf } from './apply-to.ts';
import { DELIVERY_LIMIT, deliveryLimitOf } from './delivery-limit.ts';
import { quorumMembers } from './intent.ts';
import { USUAL_MEMBERS } from './queue-members.ts';

export type Listed = Vars['rabbit_entities_policies'][number];
type Keys = Policy['definition'];
type Scope = Pick<Policy, 'vhost' | 'definition'> & { readonly apply_to: string };
type NamedScope = Scope & Pick<Policy, 'name'>;

/** What decides the keys of quorum queues. */
export interface QueueDefaults {
  readonly vars: PolicyVars;
  readonly version: string;
  readonly brokers: number;
  /** The virtual hosts whose mirrored queues have become quorum queues. */
  readonly migrated?: readonly string[] | null | undefined;
}

export function queueDefaults(host: HostView, cluster: Omit<QueueDefaults, 'vars'>): QueueDefaults {
  return { ...cluster, vars: varsOf<PolicyVars>(host, policySettings) };
}

/** Whether a policy can apply to quorum queues. */
export function isForQuorum({ apply_to, definition }: Scope, version: string): boolean {
  return (
    kindsOf(apply_to).includes('quorum_queues') &&
    Object.keys(definition).every((key) => reaches(version, key, 'quorum'))
  );
}

/** The keys that the inventory adds for the quorum queues of a policy. */
export function queueKeys(policy: Scope, defaults: QueueDefaults): Keys {
  const { vars, version } = defaults;
  const isConfirmed =
    vars.ha_policy_dead_letter_strategy === 'at-least-once' && takesKey(version, 'dead-letter-strategy');
  return {
    ...(isConfirmed && isForQuorum(policy, version) && canConfirm(policy.definition) && CONFIRMED),
    ...(vars.ha_policy_inherit && inheritable(policy, defaults)),
  };
}

/** The delivery limit and group size of the replication policy, unless the policy sets them. */
function inheritable(policy: Scope, { vars, version, brokers, migrated }: QueueDefaults): Keys {
  const isQuorum =
    vars.ha_policy_replication === 'quorum' || !can(version, 'mirrors') || migrated?.includes(policy.vhost);
  if (!isQuorum || vars.ha_policy_mode === 'keep' || !isForQuorum(policy, version)) return {};
  const keys = Object.entries({
    'delivery-limit':
      vars.ha_policy_delivery_limit === undefined ? undefined : deliveryLimitOf(vars, version),
    'target-group-size': takesKey(version, 'target-group-size') ? quorumMembers(vars, brokers) : undefined,
  });
  return Object.fromEntries(
    keys.filter(([key, value]) => value !== undefined && !(key in policy.definition)),
  );
}

/** The policies of the variables that get no keys. */
function uninherited(host: HostView): readonly NamedScope[] {
  const inherits = host.setting(policySettings, 'ha_policy_inherit');
  return inherits ? [] : host.setting(entitiesSettings, 'rabbit_entities_policies');
}

/** Those of the policies whose queues lack a key, and behave differently for that reason. */
function lacking(policies: readonly NamedScope[], defaults: QueueDefaults, key: string) {
  const usualLimit = can(defaults.version, 'noDeliveryLimit') && DELIVERY_LIMIT;
  const found = policies.flatMap((policy) => {
    const value = inheritable(policy, defaults)[key];
    const matters = key === 'delivery-limit' ? value !== usualLimit : Number(value) > USUAL_MEMBERS;
    return value !== undefined && matters ? { ...policy, value } : [];
  });
  return { names: found.map(({ name, vhost }) => `${name} on ${vhost}`), value: found[0]?.value };
}

/**
 * Warnings about policies that cancel a setting of the inventory, each with the key to add.
 * @param imported the policies of definitions files, which ts-play imports as they are
 */
export function missingKeyWarnings(
  host: HostView,
  defaults: QueueDefaults,
  imported: readonly NamedScope[] = [],
): readonly string[] {
  const move = `Move them from the definitions file to rabbit_entities_policies${defaults.vars.ha_policy_inherit ? '' : ' and set ha_policy_inherit: true'}`;
  const sources = [
    { policies: uninherited(host), remedy: 'Set ha_policy_inherit: true' },
    { policies: imported, remedy: move },
  ];
  return sources.flatMap(({ policies, remedy }) =>
    ['delivery-limit', 'target-group-size'].flatMap((key) => {
      const { names, value } = lacking(policies, defaults, key);
      if (names.length === 0) return [];
      const drops = key === 'delivery-limit' && can(defaults.version, 'noDeliveryLimit');
      const effect = drops
        ? `, so they drop or dead-letter a message after ${DELIVERY_LIMIT} redeliveries`
        : '';
      return `quorum queues with the policies ${few(names)} lack the inventory's ${key}${effect}. ${remedy}, or add ${key}: ${value} to each definition; classic queues and streams ignore a policy with that key`;
    }),
  );
}
