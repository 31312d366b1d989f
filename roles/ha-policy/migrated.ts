import { isDeepStrictEqual } from 'node:util';
import { type RoleUse, type Step, step } from '../../lib/index.ts';
import { relaxedChecks } from '../domain/migration/move/relaxed-checks.ts';
import { ownedPolicies } from '../domain/migration/progress/owned-policies.ts';
import { clusterOf } from '../domain/rabbitmq/membership/cluster-step.ts';
import { brokersOf } from '../domain/rabbitmq/membership/founding-node.ts';
import type { Live, Policy } from '../domain/rabbitmq/node/snapshot.ts';
import { withExemptions } from '../domain/rabbitmq/policies/exemptions.ts';
import { keepsAll } from '../domain/rabbitmq/policies/intent.ts';
import { protectionOf, type SpecialQueue } from '../domain/rabbitmq/policies/protection.ts';
import { selfContainedSteps } from '../domain/self-contained-steps.ts';
import { policySettings, type Vars } from '../domain/settings/rabbitmq/policy.ts';
import { varsOf } from '../domain/vars-of.ts';
import { asMigrated, compile, copyOf, forQuorumQueues } from './definition.ts';

/** A broker that joins a migrated cluster must accept the same declarations as the others. */
export const relaxChecks: Step<Vars> = async (context) => {
  const nodes = [...(await brokersOf(context)).values()];
  const isDue = nodes.some(({ live }) => (live?.migrated ?? []).length > 0);
  return () => (isDue ? [relaxedChecks({})] : []);
};

/** The policies of this role as they will be. A policy of the same name with other values is the operator's. */
function ownedAfter(
  vars: Vars,
  nodes: number,
  live: Live,
  queues: readonly SpecialQueue[],
): readonly Policy[] {
  const { version, policies, vhosts } = live;
  if (!version) return [];
  const on = (vhost: string, own: Vars, exempted: readonly SpecialQueue[]) => {
    const { policy, added } = compile(own, nodes, version);
    return withExemptions(vhost === policy.vhost ? policy : copyOf(policy, vhost), added, exempted);
  };
  // An earlier run may have exempted other queues.
  const isPresent = (own: Policy) =>
    policies?.some(
      (each) =>
        isDeepStrictEqual(each, own) ||
        (isDeepStrictEqual(each, { ...own, pattern: each.pattern }) &&
          each.pattern.endsWith(`(?:${vars.ha_policy_pattern})`)),
    );
  return (vhosts ?? [])
    .filter((vhost) => on(vhost, asMigrated(vars, live, vhost), []).some(isPresent))
    .flatMap((vhost) => on(vhost, forQuorumQueues(vars), queues));
}

/**
 * Tells a migration in place which policies this role sets afterwards, so that the next run of the role changes nothing.
 * @internal A part of `ts-play/playbooks/migrate-queues`.
 */
export function policiesAfterMigration(): RoleUse {
  return selfContainedSteps('policies of the inventory', [
    step('read the policies', async (context) => {
      const hosts = context.hosts.map((host) => ({ vars: varsOf<Vars>(host, policySettings) }));
      const { host, live } = (await clusterOf(context, context.hosts)) ?? {};
      const [first] = keepsAll(hosts) ? [] : hosts;
      if (!first || !host || !live) return context.handOff(ownedPolicies, []);
      const { queues } = await protectionOf(context, host, true);
      context.handOff(ownedPolicies, ownedAfter(first.vars, context.playHosts.length, live, queues));
    }),
  ]);
}
