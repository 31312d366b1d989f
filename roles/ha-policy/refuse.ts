import { type Gate, type HostView, PlayError, type Trouble } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import { hasConfirms } from '../domain/rabbitmq/dead-letters/strategy.ts';
import { clusterOf } from '../domain/rabbitmq/membership/cluster-step.ts';
import type { Live } from '../domain/rabbitmq/node/snapshot.ts';
import { kindsOf } from '../domain/rabbitmq/policies/apply-to.ts';
import { keepsAll } from '../domain/rabbitmq/policies/intent.ts';
import { can, reaches, takesKey, takesOperatorKey } from '../domain/rabbitmq/versions/capabilities.ts';
import { entitiesSettings } from '../domain/settings/rabbitmq/entities.ts';
import { policySettings, type Vars } from '../domain/settings/rabbitmq/policy.ts';
import { varsOf } from '../domain/vars-of.ts';
import { asMigrated, isQuorum } from './definition.ts';

type Refusal = Pick<Trouble, 'what' | 'why' | 'next'>;

/**
 * Refuses settings that this version of RabbitMQ rejects, or accepts but never applies. Runs before the first change.
 * @throws PlayError `failed`
 */
export function refuse(vars: Vars, nodes: number, version: string): void {
  const refusal =
    mirrorKeys(vars, version) ??
    definitionKeys(vars, version) ??
    operatorKeys(vars, version) ??
    strategy(vars, version) ??
    overflow(vars, version) ??
    tooFewNodes(vars, nodes, version) ??
    applyTo(vars, version);
  if (refusal !== undefined) throw new PlayError({ kind: 'failed', ...refusal });
}

function mirrorKeys(vars: Vars, version: string): Refusal | undefined {
  const key = Object.keys(vars.ha_policy_definition).find((name) => name.startsWith('ha-'));
  if (key === undefined || can(version, 'mirrors')) return undefined;
  return {
    what: `RabbitMQ ${version} has no mirrored queues: ha-* policies were removed in 4.0`,
    why: `the broker rejects every policy with an ha-* key, and ha_policy_definition has ${key}`,
    next: 'set the number of node failures that queues must survive instead, such as ha_policy_survive: 1, which uses quorum queues',
  };
}

function definitionKeys(vars: Vars, version: string): Refusal | undefined {
  const quorum = isQuorum(vars, version);
  const keys = Object.keys(vars.ha_policy_definition).filter(
    (key) => !(quorum && key === 'queue-master-locator'),
  );
  const unknown = keys.find((key) => !takesKey(version, key));
  if (unknown !== undefined) {
    return {
      what: `RabbitMQ ${version} does not support the key ${unknown} in ha_policy_definition`,
      why: 'the broker rejects a policy with an unknown key',
      next: `remove ${unknown} from ha_policy_definition`,
    };
  }
  const kind = quorum ? 'quorum' : 'classic';
  const unsupported = keys.find((key) => !reaches(version, key, kind));
  if (unsupported === undefined) return undefined;
  return {
    what: `with ${unsupported} in ha_policy_definition the policy would apply to no queue`,
    why: `RabbitMQ ${version} ignores a policy with ${unsupported} for ${kind} queues`,
    next: `remove ${unsupported} from ha_policy_definition`,
  };
}

function operatorKeys(vars: Vars, version: string): Refusal | undefined {
  const key = Object.keys(vars.ha_policy_operator).find((name) => !takesOperatorKey(version, name));
  if (key === undefined) return undefined;
  return {
    what: `RabbitMQ ${version} does not support ${key} in an operator policy`,
    why: 'the broker rejects a policy with an unknown key',
    next: `remove ${key} from ha_policy_operator`,
  };
}

function strategy(vars: Vars, version: string): Refusal | undefined {
  if (vars.ha_policy_dead_letter_strategy !== 'at-least-once' || hasConfirms(vars, version)) return undefined;
  return {
    what: `RabbitMQ ${version} has no at-least-once dead-lettering`,
    why: 'this needs 3.10 or later',
    next: 'remove ha_policy_dead_letter_strategy',
  };
}

function overflow(vars: Vars, version: string): Refusal | undefined {
  const name = (['ha_policy_definition', 'ha_policy_operator'] as const).find(
    (each) => vars[each]['overflow'] === 'reject-publish-dlx',
  );
  if (name === undefined || !isQuorum(vars, version)) return undefined;
  return {
    what: `${name} has overflow: reject-publish-dlx`,
    why: 'a quorum queue lacks this mode, and drops its oldest messages instead',
    next: 'write overflow: reject-publish',
  };
}

/**
 * Refuses a policy of the inventory that the quorum queues of RabbitMQ 4 would ignore because of one key for classic queues.
 * @throws PlayError `failed`
 */
export function refuseIgnoredPolicies({ setting }: HostView, { version, migrated }: Live): void {
  if (!version || can(version, 'mirrors')) return;
  for (const { vhost, name, apply_to, definition } of setting(entitiesSettings, 'rabbit_entities_policies')) {
    const keys = Object.keys(definition);
    const key = keys.find((each) => reaches(version, each, 'classic') && !reaches(version, each, 'quorum'));
    if (key === undefined || key.startsWith('ha-') || migrated?.includes(vhost)) continue;
    if (kindsOf(apply_to).includes('quorum_queues') && keys.some((each) => reaches(version, each, 'quorum')))
      throw failedError(`the policy ${name} on ${vhost} would have no effect on quorum queues`, {
        why: `RabbitMQ ${version} ignores a policy with ${key} for them`,
        next: `remove ${key} from the policy in rabbit_entities_policies, or set apply_to: classic_queues`,
      });
  }
}

function tooFewNodes(vars: Vars, nodes: number, version: string): Refusal | undefined {
  const survive = vars.ha_policy_survive ?? 0;
  const members = 2 * survive + 1;
  if (!isQuorum(vars, version) || members <= nodes) return undefined;
  return {
    what: `queues that survive the loss of ${survive} nodes need ${members} nodes on RabbitMQ ${version}, but there are only ${nodes}`,
    why: 'quorum queues need a majority of their members',
    next: `set ha_policy_survive to ${Math.floor((nodes - 1) / 2)}, or add nodes`,
  };
}

function applyTo(vars: Vars, version: string): Refusal | undefined {
  const to = vars.ha_policy_apply_to;
  const next = 'set ha_policy_apply_to: queues, which works with every version';
  if (to.endsWith('_queues') && !can(version, 'applyToTypes')) {
    return {
      what: `RabbitMQ ${version} can't apply a policy to ${to}`,
      why: 'this needs 3.12 or later',
      next,
    };
  }
  const wrong = isQuorum(vars, version) ? ['classic_queues', 'exchanges'] : ['quorum_queues'];
  if (!wrong.includes(to)) return undefined;
  const replicated = isQuorum(vars, version) ? 'quorum queues' : 'mirrored classic queues';
  return {
    what: `a policy for ${to} replicates nothing on RabbitMQ ${version}`,
    why: `this version replicates ${replicated}`,
    next,
  };
}

/** A running cluster supports the policy. Without one, the role checks this when the brokers run. */
export const possiblePolicy: Gate = {
  name: 'the brokers support the policy',
  at: ['preflight'],
  async check(context) {
    const { next, playHosts } = context;
    const hosts = next.map((host) => ({ ...host, vars: varsOf<Vars>(host, policySettings) }));
    if (keepsAll(hosts)) return [];
    const { host, live } = (await clusterOf(context, hosts)) ?? {};
    if (host && live?.version) refuse(asMigrated(host.vars, live), playHosts.length, live.version);
    if (host && live) refuseIgnoredPolicies(host, live);
    return [];
  },
};
