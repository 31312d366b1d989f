import type { RoleHost } from '../../lib/index.ts';
import { definitions } from '../domain/rabbitmq/entities/definitions.ts';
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

/** The virtual hosts in the variables of one host, with their limits. */
export function wantedVhosts(own: Vars): readonly Entity[] {
  return [
    ...own.rabbit_entities_vhosts.map(({ limits: _, ...wanted }) => vhost(wanted)),
    ...own.rabbit_entities_vhosts.flatMap(({ name, limits }) => (limits ? [vhostLimits(name, limits)] : [])),
  ];
}

/** All entities in the variables of one host, ordered so that each comes after those it needs. */
export function wantedEntities(own: Vars): readonly Entity[] {
  return [
    ...(own.rabbit_entities_feature_flags.length > 0
      ? [featureFlags(own.rabbit_entities_feature_flags)]
      : []),
    ...absentEntities(own),
    ...wantedVhosts(own),
    ...own.rabbit_entities_users.map(user),
    ...own.rabbit_entities_permissions.map(permission),
    ...own.rabbit_entities_parameters.map(parameter),
    ...own.rabbit_entities_global_parameters.map(globalParameter),
    // A policy applies to the queues that are declared after it.
    ...own.rabbit_entities_policies.map(({ apply_to, ...rest }) =>
      definedPolicy({ ...rest, 'apply-to': apply_to }),
    ),
    ...own.rabbit_entities_exchanges.map(exchange),
    ...own.rabbit_entities_queues.map(queue),
    ...own.rabbit_entities_bindings.map(binding),
    ...own.rabbit_entities_definitions.map((path) => definitions(path)),
    // RabbitMQ 4.3 accepts them only for exchanges that exist.
    ...own.rabbit_entities_topic_permissions.map(topicPermission),
  ];
}

function absentEntities(own: Vars): readonly Entity[] {
  return [
    ...own.rabbit_entities_bindings_absent.map(bindingAbsent),
    ...own.rabbit_entities_queues_absent.map(queueAbsent),
    ...own.rabbit_entities_exchanges_absent.map(exchangeAbsent),
    ...own.rabbit_entities_parameters_absent.map(parameterAbsent),
    ...own.rabbit_entities_global_parameters_absent.map(globalParameterAbsent),
    ...own.rabbit_entities_topic_permissions_absent.map(topicPermissionAbsent),
    ...own.rabbit_entities_permissions_absent.map(permissionAbsent),
    ...own.rabbit_entities_users_absent.map(userAbsent),
    ...own.rabbit_entities_vhosts_absent.map(vhostAbsent),
  ];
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
  return own.rabbit_entities_vhosts
    .filter(({ name }) => !state.vhosts.some((each) => each.name === name))
    .filter(({ name }) => !permitted.some(({ vhost: on }) => on === name))
    .map(({ name }) => permission({ user: named, vhost: name, configure: '.*', write: '.*', read: '.*' }));
}
