import { CONFIRMED, companionName } from '../domain/rabbitmq/dead-letters/strategy.ts';
import type { Live, Policy } from '../domain/rabbitmq/node/snapshot.ts';
import { DELIVERY_LIMIT } from '../domain/rabbitmq/policies/delivery-limit.ts';
import { copyPriority, mirrorCopies, priorityOf, quorumMembers } from '../domain/rabbitmq/policies/intent.ts';
import { queueKeys, unasked } from '../domain/rabbitmq/policies/queue-keys.ts';
import { can, reaches } from '../domain/rabbitmq/versions/capabilities.ts';
import { copyName, type Vars } from '../domain/settings/rabbitmq/policy.ts';

/** The policies and settings that the variables result in on one version of RabbitMQ. */
export interface Compiled {
  readonly kind: 'mirrors' | 'quorum';
  readonly policy: Policy;
  /** Its keys that the inventory has not asked for. */
  readonly added: Policy['definition'];
  readonly operator: Policy | undefined;
  /** The type of queues that are declared without one; undefined means no change. */
  readonly defaultQueueType: 'quorum' | undefined;
  /** The number of members of a quorum queue. */
  readonly members: number | undefined;
}

/** Converts the variables to policies for a cluster of `nodes` nodes with this version. */
export function compile(vars: Vars, nodes: number, version: string, hasParking = true): Compiled {
  const quorum = isQuorum(vars, version);
  const keys = quorum ? quorumKeys(vars, nodes, version, hasParking) : {};
  const identity = {
    vhost: vars.ha_policy_vhost,
    name: vars.ha_policy_name,
    pattern: vars.ha_policy_pattern,
    priority: priorityOf(vars, quorum),
  };
  const typed = quorum && vars.ha_policy_apply_to === 'queues' && can(version, 'applyToTypes');
  const limits = Object.keys(vars.ha_policy_operator).length > 0;
  return {
    kind: quorum ? 'quorum' : 'mirrors',
    policy: {
      ...identity,
      applyTo: typed ? 'quorum_queues' : vars.ha_policy_apply_to,
      definition: quorum ? quorumDefinition(vars, version, keys) : mirrorDefinition(vars, nodes),
    },
    added: unasked(keys, vars),
    operator: limits
      ? {
          ...identity,
          priority: vars.ha_policy_priority ?? 0,
          applyTo: vars.ha_policy_apply_to,
          definition: vars.ha_policy_operator,
        }
      : undefined,
    defaultQueueType:
      quorum && vars.ha_policy_default_queue_type === 'quorum' && can(version, 'defaultQueueType')
        ? 'quorum'
        : undefined,
    members: quorum ? quorumMembers(vars, nodes) : undefined,
  };
}

/** The policy for another virtual host. */
export function copyOf(policy: Policy, vhost: string): Policy {
  return { ...policy, vhost, name: copyName(policy.name), priority: copyPriority(policy.priority) };
}

/** At-least-once dead-lettering for a virtual host whose policy mirrors, and so applies to no quorum queue. */
export function companionOf({ name, pattern, priority }: Policy, vhost: string): Policy {
  return {
    vhost,
    name: companionName(name),
    pattern,
    applyTo: 'queues',
    priority: copyPriority(priority) - 1,
    definition: CONFIRMED,
  };
}

/** The variables without what is only for classic queues. */
export function forQuorumQueues(vars: Vars): Vars {
  const keys = Object.entries(vars.ha_policy_definition);
  return {
    ...vars,
    ha_policy_replication: 'quorum',
    ha_policy_apply_to: vars.ha_policy_apply_to === 'classic_queues' ? 'queues' : vars.ha_policy_apply_to,
    ha_policy_definition: Object.fromEntries(
      keys.filter(([key]) => !/^(ha-|queue-(mode|version)$)/.test(key)),
    ),
  };
}

/** The variables for a virtual host: mirrors don't come back after a migration, and new virtual hosts follow the main one. */
export function asMigrated(vars: Vars, live: Live | undefined, vhost = vars.ha_policy_vhost): Vars {
  const migrated = live?.migrated ?? [];
  const mirrors = live?.policies?.some((each) => each.vhost === vhost && 'ha-mode' in each.definition);
  const isDone = migrated.includes(vhost) || (migrated.includes(vars.ha_policy_vhost) && !mirrors);
  return isDone ? forQuorumQueues(vars) : vars;
}

/** The variables with the limit that a policy before 4.0 has from an earlier release. Consumers may depend on it. */
export function withExistingLimit(vars: Vars, live: Live | undefined, vhost = vars.ha_policy_vhost): Vars {
  if (vars.ha_policy_delivery_limit !== undefined || can(live?.version ?? '', 'noDeliveryLimit')) return vars;
  if (!isQuorum(vars, live?.version ?? '')) return vars;
  const name = vhost === vars.ha_policy_vhost ? vars.ha_policy_name : copyName(vars.ha_policy_name);
  const current = live?.policies?.find((each) => each.vhost === vhost && each.name === name);
  return current?.definition['delivery-limit'] === DELIVERY_LIMIT
    ? { ...vars, ha_policy_delivery_limit: DELIVERY_LIMIT }
    : vars;
}

/** Whether this version replicates with quorum queues. */
export function isQuorum(vars: Vars, version: string): boolean {
  return vars.ha_policy_replication === 'quorum' || !can(version, 'mirrors');
}

/** The placement of leaders: as configured, balanced with ha_policy_survive, otherwise the broker's default. */
function leaders(vars: Vars): 'balanced' | 'client-local' | undefined {
  return vars.ha_policy_leaders ?? (vars.ha_policy_survive === undefined ? undefined : 'balanced');
}

function mirrorDefinition(vars: Vars, nodes: number): Policy['definition'] {
  const copies = mirrorCopies(vars, nodes);
  const where = leaders(vars);
  return {
    ...(copies === 'all' ? { 'ha-mode': 'all' } : { 'ha-mode': 'exactly', 'ha-params': copies }),
    'ha-sync-mode': vars.ha_policy_sync_mode,
    // Not queue-leader-locator: with it the policy would apply to no classic queue before 4.0.
    ...(where && { 'queue-master-locator': where === 'balanced' ? 'min-masters' : where }),
    ...vars.ha_policy_definition,
  };
}

function quorumKeys(vars: Vars, brokers: number, version: string, hasParking: boolean): Policy['definition'] {
  const { 'queue-master-locator': _, ...more } = vars.ha_policy_definition;
  const { overflow } = vars.ha_policy_operator;
  const vhost = vars.ha_policy_vhost;
  // The mode of the operator policy wins, and only one mode allows confirms.
  const definition = {
    ...more,
    ...(overflow !== undefined && overflow !== CONFIRMED.overflow && { overflow }),
  };
  const parking = hasParking ? [vhost] : [];
  return queueKeys({ vhost, apply_to: 'queues', definition }, { vars, version, brokers, parking });
}

function quorumDefinition(vars: Vars, version: string, keys: Policy['definition']): Policy['definition'] {
  const { 'queue-master-locator': locator, ...more } = vars.ha_policy_definition;
  // This key is for classic queues. With it the policy would apply to no quorum queue.
  const translated = locator === undefined ? undefined : locator === 'client-local' ? locator : 'balanced';
  return {
    ...(reaches(version, 'queue-leader-locator', 'quorum') && {
      'queue-leader-locator': leaders(vars) ?? translated ?? 'balanced',
    }),
    ...keys,
    ...more,
  };
}
