// Only one policy applies to a queue, so a policy of the inventory has to repeat the keys of the replication policy.
import type { HostView } from '../../../../lib/index.ts';
import type { Vars } from '../../settings/rabbitmq/entities.ts';
import { type Vars as PolicyVars, policySettings } from '../../settings/rabbitmq/policy.ts';
import { varsOf } from '../../vars-of.ts';
import { DEAD_LETTERS } from '../dead-letters/names.ts';
import { CONFIRMED, canConfirm, hasConfirms } from '../dead-letters/strategy.ts';
import type { Policy } from '../entities/entities.ts';
import { can, reaches, takesKey } from '../versions/capabilities.ts';
import { kindsOf } from './apply-to.ts';
import { DELIVERY_LIMIT, deliveryLimitOf } from './delivery-limit.ts';
import { quorumMembers } from './intent.ts';

export type Listed = Vars['rabbit_entities_policies'][number];
type Keys = Policy['definition'];
type Scope = Pick<Policy, 'vhost' | 'definition'> & { readonly apply_to: string };

/** What decides the keys of quorum queues. */
export interface QueueDefaults {
  readonly vars: PolicyVars;
  readonly version: string;
  readonly brokers: number;
  /** The virtual hosts whose mirrored queues have become quorum queues. */
  readonly migrated?: readonly string[] | null | undefined;
  /** The virtual hosts with a parking queue. Default: all. */
  readonly parking?: readonly string[];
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

/** The keys that the quorum queues of a policy get, except those that it sets itself. */
export function queueKeys(policy: Scope, defaults: QueueDefaults): Keys {
  const { vars, version, brokers, migrated, parking } = defaults;
  const { vhost, definition } = policy;
  if (!isForQuorum(policy, version)) return {};
  const isQuorum =
    vars.ha_policy_replication === 'quorum' || !can(version, 'mirrors') || migrated?.includes(vhost);
  const keys = {
    ...(isQuorum &&
      vars.ha_policy_mode !== 'keep' && {
        ...(takesKey(version, 'target-group-size') && { 'target-group-size': quorumMembers(vars, brokers) }),
        ...limitKeys(definition, defaults, parking?.includes(vhost) ?? true),
      }),
    ...(hasConfirms(vars, version) && canConfirm(definition) && CONFIRMED),
  };
  return Object.fromEntries(Object.entries(keys).filter(([key]) => !(key in definition)));
}

/** The default limit applies only where its messages have a place to go. Before 4.0, RabbitMQ has no such default. */
function limitKeys(definition: Keys, { vars, version }: QueueDefaults, hasParking: boolean): Keys {
  const hasDefault = can(version, 'noDeliveryLimit');
  const hasPlace = hasParking || 'dead-letter-exchange' in definition;
  const limit = deliveryLimitOf(vars, version) ?? (hasDefault && hasPlace ? DELIVERY_LIMIT : undefined);
  return {
    ...(limit !== undefined && { 'delivery-limit': limit }),
    // Even without a limit here, a client can declare one.
    ...(hasDefault && hasParking && { 'dead-letter-exchange': DEAD_LETTERS }),
  };
}

/** Those of the keys that the inventory has not asked for, so that the arguments of a queue take precedence. */
export function unasked({ 'delivery-limit': limit, ...rest }: Keys, vars: PolicyVars): Keys {
  const isDefault = limit !== undefined && vars.ha_policy_delivery_limit === undefined;
  return { ...rest, ...(isDefault && { 'delivery-limit': limit }) };
}
