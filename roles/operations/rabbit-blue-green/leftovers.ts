// What an earlier attempt has copied to the new cluster, and was removed from the old one since.

import { sh } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { CHECK_USER } from '../../domain/haproxy/check-user.ts';
import type { ClusterState } from '../../domain/migration/report/cluster-state.ts';
import { type Evaluation, hasNamesake, idOfQueue, type Target } from '../../domain/migration/report/model.ts';
import { isOfParking } from '../../domain/rabbitmq/dead-letters/names.ts';
import type { Entities } from '../../domain/rabbitmq/entities/entities.ts';
import type { Policy } from '../../domain/rabbitmq/node/snapshot.ts';
import { derivedFrom } from '../../domain/rabbitmq/policies/copies.ts';
import { noLimitName } from '../../domain/settings/rabbitmq/policy.ts';
import { MOVER } from './definitions.ts';
import { CONTINUE_OR_BACK } from './stage.ts';

/** Keys that say only where a queue lives. */
const PLACING: readonly string[] = ['queue-leader-locator', 'target-group-size'];

interface Cluster {
  readonly clusterState: ClusterState;
  readonly entities: Pick<Entities, 'users' | 'permissions' | 'topicPermissions'>;
}

/** The logins, rights, queues and bindings that only the new cluster has. */
export function leftovers(fresh: Cluster, old: Cluster): readonly string[] {
  const isCopied = (name: string) => ![MOVER, CHECK_USER, 'guest'].includes(name);
  const titles = ({ clusterState, entities }: Cluster) => [
    ...entities.users.filter(({ name }) => isCopied(name)).map(({ name }) => `user ${name}`),
    ...entities.permissions
      .filter(({ user }) => isCopied(user))
      .map(({ user, vhost }) => `permissions of ${user} on ${vhost}`),
    ...entities.topicPermissions.map(
      ({ user, vhost, exchange }) => `permissions of ${user} for ${exchange} on ${vhost}`,
    ),
    ...clusterState.queues
      .filter(({ name }) => !isOfParking(name))
      .map((queue) => `queue ${idOfQueue(queue)}`),
    ...clusterState.bindings
      .filter(({ source }) => !isOfParking(source))
      .map(
        (each) =>
          `binding of ${each.destination} to ${each.source} by "${each.routing_key}" on ${each.vhost}`,
      ),
  ];
  const known = new Set(titles(old));
  return titles(fresh).filter((title) => !known.has(title));
}

/**
 * The report knows nothing of such a policy, whose limit or TTL would drop moved messages.
 * @param present the policies that the new cluster has
 * @throws PlayError if one of them is neither wanted by the migration nor by the inventory
 */
export function refuseStalePolicies(
  present: Pick<ClusterState, 'policies' | 'operatorPolicies'>,
  { policies, operatorPolicies, defaultTypes }: Evaluation,
  target: Pick<Target, 'policies'>,
): void {
  const own = target.policies ?? [];
  const derived = [...policies.final, ...own].flatMap(derivedFrom);
  // The roles set these again, or remove them, before any message moves.
  const isOfRoles = ({ vhost, name }: Policy) =>
    isOfParking(name) ||
    own.some((each) => noLimitName(each.name) === name) ||
    derived.some((each) => each.vhost === vhost && each.name === name);
  const stale = (all: readonly Policy[], wanted: readonly Policy[], command: string) =>
    all
      .filter(({ vhost }) => defaultTypes.some((each) => each.vhost === vhost))
      .filter((policy) => !hasNamesake(wanted, policy) && !isOfRoles(policy))
      .filter(({ definition }) => Object.keys(definition).some((key) => !PLACING.includes(key)))
      .map(({ vhost, name }) => String(sh`rabbitmqctl ${command} -p ${vhost} ${name}`));
  const commands = [
    ...stale(present.policies, [...policies.final, ...(target.policies ?? [])], 'clear_policy'),
    ...stale(present.operatorPolicies, operatorPolicies.final, 'clear_operator_policy'),
  ];
  if (commands.length === 0) return;
  throw failedError(
    'the new cluster has policies that the old cluster does not have, and they could drop moved messages',
    { why: commands.join('\n'), next: `run these commands on a new broker; then ${CONTINUE_OR_BACK}` },
  );
}
