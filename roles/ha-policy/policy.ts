import { defineTask, type TaskType } from '../../lib/index.ts';
import { partsThatDiffer } from '../domain/rabbitmq/entities/compare.ts';
import { entityName } from '../domain/rabbitmq/entities/entities.ts';
import { type PolicyKind, writer } from '../domain/rabbitmq/erlang/writer.ts';
import { liveOf } from '../domain/rabbitmq/node/running.ts';
import { askBroker, type Policy, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { hasResource, resource } from '../domain/resources.ts';

export type PolicyWant = Policy | { readonly vhost: string; readonly name: string; readonly absent: true };

/** The task type of a policy, which is either set to exactly these values or absent. */
const typeFor = (kind: PolicyKind): TaskType<PolicyWant, Snapshot> => ({
  name: kind === 'policy' ? 'rabbit-policy' : 'rabbit-operator-policy',
  title: (want) => `${kind} ${want.name} on ${want.vhost}${'absent' in want ? ' absent' : ''}`,
  resources: (want) => [resource(entityName(kind, want.vhost, want.name), JSON.stringify(want))],
  fact: () => askBroker,
  diff(state, want, pending) {
    const live = liveOf(state);
    const policies = kind === 'policy' ? live.policies : live.operatorPolicies;
    if (!policies) throw new Error('the broker did not list its policies');
    const isComing = pending.some((each) => hasResource(each, `rabbitmq virtual host ${want.vhost}`));
    if (!live.vhosts?.includes(want.vhost) && !isComing)
      throw new Error(`there is no virtual host ${want.vhost}`);
    const current = policies.find(({ vhost, name }) => vhost === want.vhost && name === want.name);
    if ('absent' in want) return current ? [{ what: kind, from: 'present', to: 'absent' }] : [];
    return current
      ? partsThatDiffer(current, want, ['pattern', 'priority', 'applyTo', 'definition'])
      : [{ what: kind, from: 'absent', to: JSON.stringify(want.definition) }];
  },
  apply: (want) =>
    'absent' in want ? writer.clearPolicy(kind, want.vhost, want.name) : writer.setPolicy(kind, want),
});

export const policy = defineTask(typeFor('policy'));
export const operatorPolicy = defineTask(typeFor('operator policy'));
