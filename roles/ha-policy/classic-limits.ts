import type { HostView } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import type { Live, Policy } from '../domain/rabbitmq/node/snapshot.ts';
import { entitiesSettings } from '../domain/settings/rabbitmq/entities.ts';
import { type Compiled, copyOf } from './definition.ts';

const LIMIT_KEYS = ['max-length', 'max-length-bytes'];

/** Whether the policy has a length limit that RabbitMQ does not apply to classic queues. */
export function limitsOnlyQuorumQueues({ policy }: Compiled): boolean {
  return policy.applyTo === 'quorum_queues' && LIMIT_KEYS.some((key) => key in policy.definition);
}

/**
 * Returns a warning if new queues of a virtual host are classic queues without a length limit. The role does not add a policy
 * itself, because queues that already exceed the limit would drop or reject messages.
 * @param vhosts the managed virtual hosts whose default queue type the role does not set
 */
export function classicLimitWarning(
  vhosts: readonly string[],
  { policy, operator }: Compiled,
  { setting }: HostView,
  live: Live,
): string | undefined {
  const declaredVhosts = setting(entitiesSettings, 'rabbit_entities_vhosts');
  const typeOf = (vhost: string) =>
    declaredVhosts.find(({ name }) => name === vhost)?.default_queue_type ?? live.defaultQueueTypes?.[vhost];
  const limited = [
    ...setting(entitiesSettings, 'rabbit_entities_policies').map((each) => ({
      ...each,
      applyTo: each.apply_to,
    })),
    ...(live.policies ?? []),
    ...(live.operatorPolicies ?? []),
    ...(operator ? [operator] : []),
  ].filter(limitsClassicQueues);
  const unlimited = vhosts.filter(
    (vhost) =>
      !['quorum', 'stream'].includes(typeOf(vhost) ?? '') && limited.every((each) => each.vhost !== vhost),
  );
  const [vhost] = unlimited;
  if (vhost === undefined) return undefined;
  const limits = Object.entries(policy.definition).filter(([key]) => LIMIT_KEYS.includes(key));
  const entry = {
    name: 'classic-limit',
    vhost,
    pattern: policy.pattern,
    apply_to: 'classic_queues',
    priority: copyOf(policy, vhost).priority - 1,
    definition: { ...Object.fromEntries(limits), overflow: 'reject-publish' },
  };
  return `the length limit in ha_policy_definition applies only to quorum queues, but the virtual hosts ${few(unlimited)} use classic queues. For each, add an entry like this to rabbit_entities_policies: ${JSON.stringify(entry)}`;
}

function limitsClassicQueues({ applyTo, definition }: Pick<Policy, 'applyTo' | 'definition'>): boolean {
  return ['all', 'queues', 'classic_queues'].includes(applyTo) && LIMIT_KEYS.some((key) => key in definition);
}
