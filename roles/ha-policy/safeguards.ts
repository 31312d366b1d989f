// What keeps the quorum queues of a virtual host from dropping messages, besides the keys of the replication policy.
import type { HostView } from '../../lib/index.ts';
import type { Policy } from '../domain/rabbitmq/entities/entities.ts';
import { UNREACHABLE_LIMIT } from '../domain/rabbitmq/policies/delivery-limit.ts';
import { namedBy, without } from '../domain/rabbitmq/policies/exemptions.ts';
import { patternMatches } from '../domain/rabbitmq/policies/pattern.ts';
import type { Protection, SpecialQueue } from '../domain/rabbitmq/policies/protection.ts';
import { can, takesKey } from '../domain/rabbitmq/versions/capabilities.ts';
import { entitiesSettings } from '../domain/settings/rabbitmq/entities.ts';
import { noLimitName } from '../domain/settings/rabbitmq/policy.ts';
import { copyOf } from './definition.ts';

/**
 * Whether a virtual host gets a parking queue. It would count towards a limit of queues, and so make declarations fail. Before 3.12,
 * where no queue becomes a quorum queue by default or by a migration, only quorum queues with a dead-letter exchange need it.
 */
export function needsParking(
  vhost: string,
  version: string,
  found: Protection,
  { setting }: HostView,
): boolean {
  if (found.parking.includes(vhost)) return true;
  const limits = setting(entitiesSettings, 'rabbit_entities_vhosts').find(
    ({ name }) => name === vhost,
  )?.limits;
  if (found.limited.includes(vhost) || Number(limits?.['max-queues']) >= 0) return false;
  if (can(version, 'defaultQueueType')) return true;
  const hasDeadLetters = (queue: SpecialQueue) =>
    queue.vhost === vhost && 'dead-letter-exchange' in { ...queue.effective, ...queue.arguments };
  return takesKey(version, 'dead-letter-strategy') && found.queues.some(hasDeadLetters);
}

/**
 * The operator policy that lifts the default delivery limit of RabbitMQ 4 where the policy of an application replaces ours. A limit
 * in any policy or argument is lower, and wins. It leaves out the queues that need the default for their own dead-letter exchange,
 * and those without a limit, whose requeued messages it would move to the front.
 * @param foreign the policies for quorum queues that ts-play adds nothing to
 */
export function noLimitPolicy(
  main: Policy,
  vhost: string,
  hasParking: boolean,
  foreign: readonly Pick<Policy, 'vhost' | 'pattern' | 'priority' | 'definition'>[],
  queues: readonly SpecialQueue[],
): Policy {
  const policy = {
    ...copyOf(main, vhost),
    name: noLimitName(main.name),
    applyTo: 'quorum_queues',
    definition: { 'delivery-limit': UNREACHABLE_LIMIT },
  };
  const ranked = foreign.filter((each) => each.vhost === vhost).sort((a, b) => b.priority - a.priority);
  const isLeftOut = (queue: SpecialQueue) => {
    const applied = ranked.find(({ pattern }) => patternMatches(pattern, queue.name));
    const keys = { ...applied?.definition, ...queue.arguments };
    if ('delivery-limit' in keys) return Number(keys['delivery-limit']) < 0;
    return 'dead-letter-exchange' in keys && (applied !== undefined || !hasParking);
  };
  return without(policy, namedBy(policy, queues, isLeftOut));
}
