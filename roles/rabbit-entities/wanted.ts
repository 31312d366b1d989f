import type { RoleHost } from '../../lib/index.ts';
import { batched, combined } from '../domain/rabbitmq/entities/combined.ts';
import { definitions, readDefinitions } from '../domain/rabbitmq/entities/definitions.ts';
import type { Entity } from '../domain/rabbitmq/entities/entity.ts';
import {
  definedPolicy,
  globalParameter,
  globalParameterAbsent,
  parameter,
  parameterAbsent,
  vhostLimits,
} from '../domain/rabbitmq/entities/parameter.ts';
import {
  permission,
  permissionAbsent,
  topicPermission,
  topicPermissionAbsent,
} from '../domain/rabbitmq/entities/permission.ts';
import type { IsTaken } from '../domain/rabbitmq/entities/taken-by-join.ts';
import {
  binding,
  bindingAbsent,
  exchange,
  exchangeAbsent,
  queue,
  queueAbsent,
} from '../domain/rabbitmq/entities/topology.ts';
import { user, userAbsent } from '../domain/rabbitmq/entities/user.ts';
import { vhost, vhostAbsent } from '../domain/rabbitmq/entities/vhost.ts';
import type { Entities } from '../domain/rabbitmq/facts/entities.ts';
import type { Vars } from '../domain/rabbitmq/settings/entities.ts';
import { joinSettings } from '../domain/rabbitmq/settings/join.ts';
import { featureFlags } from './feature-flags.ts';
import { entitiesOfFile } from './files.ts';

/** What a run adds to the variables. */
export interface Circumstances {
  /** What other roles manage. */
  readonly isTaken?: IsTaken;
}

/** Entities by the plural of their kind, in order. */
type Kinds = Readonly<Record<string, readonly Entity[]>>;

/** The virtual hosts in the variables of one host, with their limits, and those in its files. */
export function wantedVhosts(own: Vars): readonly Entity[] {
  const named = new Set([
    '/',
    ...own.rabbit_entities_vhosts.map(({ name }) => name),
    ...own.rabbit_entities_vhosts_absent,
  ]);
  const ofFiles = own.rabbit_entities_definitions.flatMap((path) => {
    const found = readDefinitions(path).filter(({ vhost: name }) => name !== undefined && !named.has(name));
    return found.length === 0 ? [] : [combined(`virtual hosts of ${path}`, found.map(onlyCreated))];
  });
  return [...inBatches(vhostKinds(own)), ...ofFiles];
}

/** A virtual host that is left as it is if it exists: ha-policy may manage its default queue type. */
function onlyCreated(entity: Entity): Entity {
  const { title, claims, edits } = entity;
  return {
    title,
    claims: Object.fromEntries(Object.entries(claims).slice(0, 1)),
    differences: (state) => entity.differences(state).filter(({ what }) => what === 'virtual host'),
    edits,
  };
}

/** All entities of one host, ordered so that each comes after those it needs. */
export function wantedEntities(own: Vars, { isTaken }: Circumstances = {}): readonly Entity[] {
  const first = inBatches(kindsOf(own));
  // RabbitMQ 4.3 accepts them only for exchanges that exist.
  const last = inBatches(topicKinds(own));
  const isManaged = (thing: string) =>
    isTaken?.(thing) || [...first, ...last].some(({ claims }) => thing in claims);
  const files = own.rabbit_entities_definitions.map((path) =>
    definitions(path, entitiesOfFile(path, isManaged)),
  );
  return [...first, ...files, ...last];
}

/** Each entity in the variables, without those in files. */
export function listedEntities(own: Vars): readonly Entity[] {
  return Object.values({ ...kindsOf(own), ...topicKinds(own) }).flat();
}

/** Whether the variables have any entity or file. */
export function hasEntities({
  rabbit_entities_plugins: _,
  rabbit_entities_plugins_absent: __,
  ...lists
}: Vars): boolean {
  return Object.values(lists).some((list) => list.length > 0);
}

function inBatches(kinds: Kinds): readonly Entity[] {
  return Object.entries(kinds).flatMap(([kind, entities]) => batched(kind, entities));
}

function vhostKinds({ rabbit_entities_vhosts: vhosts }: Vars): Kinds {
  return {
    'virtual hosts': vhosts.map(({ limits: _, ...wanted }) => vhost(wanted)),
    'limits of virtual hosts': vhosts.flatMap(({ name, limits }) =>
      limits ? [vhostLimits(name, limits)] : [],
    ),
  };
}

function topicKinds(own: Vars): Kinds {
  return { 'topic permissions': own.rabbit_entities_topic_permissions.map(topicPermission) };
}

function kindsOf(own: Vars): Kinds {
  const flags = own.rabbit_entities_feature_flags;
  return {
    'feature flags': flags.length > 0 ? [featureFlags(flags)] : [],
    'bindings absent': own.rabbit_entities_bindings_absent.map(bindingAbsent),
    'queues absent': own.rabbit_entities_queues_absent.map(queueAbsent),
    'exchanges absent': own.rabbit_entities_exchanges_absent.map(exchangeAbsent),
    'parameters absent': own.rabbit_entities_parameters_absent.map(parameterAbsent),
    'global parameters absent': own.rabbit_entities_global_parameters_absent.map(globalParameterAbsent),
    'topic permissions absent': own.rabbit_entities_topic_permissions_absent.map(topicPermissionAbsent),
    'permissions absent': own.rabbit_entities_permissions_absent.map(permissionAbsent),
    'users absent': own.rabbit_entities_users_absent.map(userAbsent),
    'virtual hosts absent': own.rabbit_entities_vhosts_absent.map(vhostAbsent),
    ...vhostKinds(own),
    users: own.rabbit_entities_users.map(user),
    permissions: own.rabbit_entities_permissions.map(permission),
    parameters: own.rabbit_entities_parameters.map(parameter),
    'global parameters': own.rabbit_entities_global_parameters.map(globalParameter),
    // A policy applies to the queues that are declared after it.
    policies: own.rabbit_entities_policies.map(({ apply_to, ...rest }) =>
      definedPolicy({ ...rest, 'apply-to': apply_to }),
    ),
    exchanges: own.rabbit_entities_exchanges.map(exchange),
    queues: own.rabbit_entities_queues.map(queue),
    bindings: own.rabbit_entities_bindings.map(binding),
  };
}

/**
 * The role rabbit-join gives its administrator all permissions on every virtual host. This adds them for virtual hosts
 * that are created here. Otherwise rabbit-join would change something in the next run.
 */
export function administrators(
  host: Pick<RoleHost<Vars>, 'vars' | 'setting'>,
  state: Pick<Entities, 'vhosts' | 'users'> | undefined,
  check: boolean,
): readonly Entity[] {
  const own = host.vars;
  const named = host.setting(joinSettings, 'rabbit_admin_user');
  const managed = host.setting(joinSettings, 'rabbit_admin_password');
  if (managed === undefined || state === undefined) return [];
  // In check mode, that role may not have created the user yet.
  if (!check && !state.users.some(({ name }) => name === named)) return [];
  const permitted = own.rabbit_entities_permissions.filter(({ user: other }) => other === named);
  const hasAll = host.setting(joinSettings, 'rabbit_admin_permissions') === 'all';
  const ofFiles = (hasAll ? own.rabbit_entities_definitions : [])
    .flatMap(readDefinitions)
    .flatMap(({ vhost: name }) => name ?? []);
  const permissions = [...new Set([...own.rabbit_entities_vhosts.map(({ name }) => name), ...ofFiles])]
    .filter(
      (name) =>
        !state.vhosts.some((each) => each.name === name) && !own.rabbit_entities_vhosts_absent.includes(name),
    )
    .filter((name) => !permitted.some(({ vhost: on }) => on === name))
    .map((name) => permission({ user: named, vhost: name, configure: '.*', write: '.*', read: '.*' }));
  return batched(`permissions of ${named}`, permissions);
}
