import { defineRole, step } from '../../lib/index.ts';
import { noMigrationInPlace } from '../domain/migration/progress/unfinished.ts';
import { clusterStep, firstHostOr } from '../domain/rabbitmq/membership/cluster-step.ts';
import { brokersOf } from '../domain/rabbitmq/membership/founding-node.ts';
import { completeCluster } from '../domain/rabbitmq/membership/one-cluster.ts';
import { keepsAll } from '../domain/rabbitmq/policies/intent.ts';
import { askProtectionEarly } from '../domain/rabbitmq/policies/protection.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { policySettings } from '../domain/settings/rabbitmq/policy.ts';
import { lintPolicies } from './lint.ts';
import { completeMembers } from './members.ts';
import { relaxChecks } from './migrated.ts';
import { unlessUnwanted, wantedMirrors } from './new-mirrors.ts';
import { possiblePolicy } from './refuse.ts';
import { reportUnreplicated, setPolicy } from './steps.ts';
import { validate } from './validate.ts';

export { policiesAfterMigration } from './migrated.ts';

/** Replicates queues by policy, so that they survive the loss of nodes. */
export const haPolicy = defineRole({
  ...policySettings,
  ...CLUSTER_ROLE,
  description:
    'Replicates queues across brokers, with mirrored queues on RabbitMQ 3 and quorum queues on RabbitMQ 4.',
  validate(hosts, { playHosts }) {
    for (const { vars: own } of hosts) validate(own, playHosts.length);
  },
  lint: lintPolicies,
  gates: [noMigrationInPlace, possiblePolicy, wantedMirrors, ...completeCluster],
  steps: [
    clusterStep('set the policy', unlessUnwanted(setPolicy), {
      async among(context) {
        const { hosts, query } = context;
        if (keepsAll(hosts)) return [];
        await Promise.all([brokersOf(context), query(hosts.slice(0, 1), askProtectionEarly)]);
        return hosts;
      },
      ifNoneRuns: firstHostOr('no member of the cluster runs, so its policies are unknown in check mode'),
    }),
    clusterStep('add missing members to queues', completeMembers),
    clusterStep('check that queues are replicated', reportUnreplicated, {
      among: ({ hosts }) => (keepsAll(hosts) ? [] : hosts),
    }),
    step('accept the declarations of migrated clients', relaxChecks),
  ],
});
