import {
  action,
  defineRole,
  type HostView,
  type RoleHost,
  type Step,
  type StepContext,
  step,
  type Task,
} from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import { few } from '../domain/few.ts';
import { checkPermissionOf, checkUsersOf } from '../domain/haproxy/check-user.ts';
import { madeEntity, recordedPlugins } from '../domain/ownership/in-cluster.ts';
import { definitionsFirst } from '../domain/rabbitmq/entities/definitions-saved.ts';
import type { Entities } from '../domain/rabbitmq/entities/entities.ts';
import { askEntities, type Entity, removesAny } from '../domain/rabbitmq/entities/entity.ts';
import { policyChangesOf, warnOfLostMirrors } from '../domain/rabbitmq/entities/lost-mirrors.ts';
import { askOccupied, replication } from '../domain/rabbitmq/entities/replication.ts';
import { takenByJoin } from '../domain/rabbitmq/entities/taken-by-join.ts';
import { hasLogin } from '../domain/rabbitmq/entities/user.ts';
import { writer } from '../domain/rabbitmq/erlang/writer.ts';
import {
  type ClusterBody,
  clusterOf,
  clusterStep,
  firstHostOr,
  runningMembers,
} from '../domain/rabbitmq/membership/cluster-step.ts';
import { newCluster } from '../domain/rabbitmq/membership/new-cluster.ts';
import { completeCluster } from '../domain/rabbitmq/membership/one-cluster.ts';
import type { Live } from '../domain/rabbitmq/node/snapshot.ts';
import { withFormerPrefix } from '../domain/removed-variables.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { entitiesSettings, type Vars } from '../domain/settings/rabbitmq/entities.ts';
import { sharedSettings } from '../domain/shared-settings/gate.ts';
import { lintQueues, lintUsers } from './lint.ts';
import { undeclaredPolicies, withMirroring } from './mirroring.ts';
import { pluginsOff } from './plugins-off.ts';
import { impossible, possibleEntities } from './possible.ts';
import { withInheritedKeys } from './queue-keys.ts';
import { validate } from './validate.ts';
import { administrators, hasEntities, wantedEntities, wantedVhosts } from './wanted.ts';

/**
 * A flag can't be disabled again, so a cluster in use gets only those that the inventory names. This is an action, because check
 * mode can't know the flags of a broker that is not installed yet.
 */
const flagsOfNewCluster = clusterStep<Vars>(
  'enable the feature flags of a new cluster',
  () => [action({ title: 'enable all stable feature flags', run: writer.enableStableFlags() })],
  { among: async ({ hosts, received }) => ((await received(newCluster, () => false)) ? hosts : []) },
);

/** Manages the objects in a cluster: virtual hosts, users, queues and so on. */
export const rabbitEntities = defineRole({
  ...entitiesSettings,
  ...CLUSTER_ROLE,
  removedVars: withFormerPrefix('rabbitmq_', entitiesSettings),
  description:
    'Manages virtual hosts, users, permissions, limits, parameters, exchanges, queues, bindings, plugins, feature flags.',
  validate,
  lint: (uses) => [...lintUsers(uses), ...lintQueues(uses)],
  gates: [possibleEntities, ...completeCluster, sharedSettings],
  steps: [
    step('enable and disable plugins', () => (host) => pluginTasks(host)),
    flagsOfNewCluster,
    entitiesStep('set the entities', wantedEntities),
    step('check that queues are replicated', warnOfSingleCopies),
  ],
});

/**
 * Creates only the virtual hosts and their limits, so that a policy can be set before queues are declared. The policy
 * needs its virtual host, and decides about the type and the members of the queues that are declared after it.
 */
export const rabbitVhosts = defineRole({
  ...entitiesSettings,
  ...CLUSTER_ROLE,
  name: 'rabbit-vhosts',
  description: 'Creates the virtual hosts of rabbit_entities_vhosts, without anything in them.',
  validate,
  gates: completeCluster,
  steps: [entitiesStep('create the virtual hosts', wantedVhosts)],
});

/** @param wanted the entities in the variables of a host */
function entitiesStep(name: string, wanted: typeof wantedEntities): Step<Vars> {
  const setEntities: ClusterBody<Vars> = async (cluster, context) => {
    const { host, live } = cluster;
    const { query, check, warn } = context;
    const managed = new Set((await context.received(replication, () => undefined))?.managed);
    const byJoin = takenByJoin(host);
    const isTaken = (item: string) => managed.has(item) || byJoin(item);
    const mirrored = await withMirroring(context, host, live);
    const own = wanted === wantedEntities ? await withInheritedKeys(context, cluster, mirrored) : mirrored;
    const entities = wanted(withCheckUser(own, cluster, context), isTaken);
    if (entities.length === 0) return;
    const held = askEntities(entities);
    const state = live?.running ? (await query([host], held)).get(host.name) : undefined;
    if (state) refuse(host, entities, state);
    for (const text of state ? entities.flatMap(({ kept }) => kept?.(state) ?? []) : []) warn(text);
    if (state)
      await warnOfLostMirrors(
        context,
        cluster,
        policyChangesOf(entities, state),
        undeclaredPolicies(host.vars),
      );
    const rotated = state ? usersWithNewPassword(entities, state) : [];
    if (rotated.length > 0)
      await (await import('../domain/rabbitmq/entities/open-connections.ts')).warnOfOpenConnections(
        context,
        host,
        rotated,
      );
    const all = [...entities, ...administrators(host, state, check)];
    return [
      ...(state && removesAny(entities, state)
        ? definitionsFirst(context, runningMembers(cluster, context.hosts))
        : []),
      ...all.map((entity) => madeEntity(host, entity, held, { timeLimit: 3600 })),
    ];
  };
  return clusterStep(name, setEntities, {
    among: (context) =>
      context.hosts.filter((host) => hasEntities(host.vars) || checkUsersOf(host, context).length > 0),
    ifNoneRuns: firstHostOr(
      "no member of the cluster runs: check mode can't predict changes of its entities",
    ),
  });
}

function usersWithNewPassword(entities: readonly Entity[], { users }: Entities): readonly string[] {
  const existing = new Map(users.map((user) => [user.name, user]));
  return entities.flatMap((entity) => {
    const wanted = entity.user?.();
    const now = wanted && existing.get(wanted.name);
    return now && !hasLogin(now, wanted) ? now.name : [];
  });
}

/** Names the virtual hosts in which the policy of ha-policy does not reach all durable queues. */
async function warnOfSingleCopies(context: StepContext<Vars>): Promise<void> {
  const { others = [] } = (await context.received(replication, () => undefined)) ?? {};
  if (others.length === 0 || context.check || context.playHosts.length === 1) return;
  const cluster = await clusterOf(context, context.hosts);
  const [occupied] = cluster ? (await context.query([cluster.host], askOccupied)).values() : [];
  const found = others.filter((name) => occupied?.unreplicated.includes(name));
  if (found.length > 0)
    context.warn(
      `durable queues have only one copy in the virtual hosts ${few(found)}: make them quorum queues, or before RabbitMQ 4.0 add ha-mode to the policy that applies to them; status.ts lists them`,
    );
}

function pluginTasks(host: RoleHost<Vars>): readonly Task[] {
  const { rabbit_entities_plugins: on, rabbit_entities_plugins_absent: off } = host.vars;
  return [
    ...(off.length > 0 ? [pluginsOff({ names: off })] : []),
    ...(on.length > 0 ? [recordedPlugins(host, on)] : []),
  ];
}

/** Reports everything that is impossible, in one error and before an entity is changed. */
function refuse({ name, vars: own }: RoleHost<Vars>, entities: readonly Entity[], state: Entities): void {
  const reasons = impossible(own, entities, state);
  if (reasons.length === 0) return;
  throw failedError(
    `the configured entities are not possible in this cluster${reasons.length > 1 ? `, for ${reasons.length} reasons` : ''}`,
    {
      why: reasons.join('\n'),
      next: 'correct the variables or follow the advice above, then run it again',
      where: { host: name },
    },
  );
}

/** Adds the user of the proxies' check, with its permission if the virtual host exists after the run. */
function withCheckUser(
  vars: Vars,
  { host, live }: { readonly host: HostView; readonly live?: Pick<Live, 'vhosts'> | undefined },
  groups: Pick<StepContext<unknown>, 'group'>,
): Vars {
  const users = checkUsersOf(host, groups);
  if (users.length === 0) return vars;
  const permission = checkPermissionOf(host);
  const vhosts = [...(live?.vhosts ?? ['/']), ...vars.rabbit_entities_vhosts.map(({ name }) => name)];
  const exists =
    vhosts.includes(permission.vhost) && !vars.rabbit_entities_vhosts_absent.includes(permission.vhost);
  return {
    ...vars,
    rabbit_entities_users: [...vars.rabbit_entities_users, ...users],
    rabbit_entities_permissions: [...vars.rabbit_entities_permissions, ...(exists ? [permission] : [])],
  };
}
