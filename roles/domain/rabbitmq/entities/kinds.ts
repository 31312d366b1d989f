import { memoize } from '../../memoize.ts';
import type { Vars } from '../../settings/rabbitmq/entities.ts';
import type { Entity } from './entity.ts';
import {
  definedPolicy,
  globalParameter,
  globalParameterAbsent,
  parameter,
  parameterAbsent,
  policyAbsent,
  vhostLimits,
} from './parameter.ts';
import { permission, permissionAbsent, topicPermission, topicPermissionAbsent } from './permission.ts';
import { binding, bindingAbsent, exchange, exchangeAbsent, queue, queueAbsent } from './topology.ts';
import { user, userAbsent } from './user.ts';
import { vhost, vhostAbsent } from './vhost.ts';

/** The entities in the variables, by the plural of their kind, in order. */
export type Kinds = Readonly<Record<string, readonly Entity[]>>;

export function absentKinds(own: Vars): Kinds {
  return {
    'bindings absent': own.rabbit_entities_bindings_absent.map(bindingAbsent),
    'queues absent': own.rabbit_entities_queues_absent.map(queueAbsent),
    'exchanges absent': own.rabbit_entities_exchanges_absent.map(exchangeAbsent),
    'policies absent': own.rabbit_entities_policies_absent.map(policyAbsent),
    'parameters absent': own.rabbit_entities_parameters_absent.map(parameterAbsent),
    'global parameters absent': own.rabbit_entities_global_parameters_absent.map(globalParameterAbsent),
    'topic permissions absent': own.rabbit_entities_topic_permissions_absent.map(topicPermissionAbsent),
    'permissions absent': own.rabbit_entities_permissions_absent.map(permissionAbsent),
    'users absent': own.rabbit_entities_users_absent.map(userAbsent),
    'virtual hosts absent': own.rabbit_entities_vhosts_absent.map(vhostAbsent),
  };
}

export function vhostKinds({ rabbit_entities_vhosts: vhosts }: Vars): Kinds {
  return {
    'virtual hosts': vhosts.map(({ limits: _, ...wanted }) => vhost(wanted)),
    'limits of virtual hosts': vhosts.flatMap(({ name, limits }) =>
      limits ? [vhostLimits(name, limits)] : [],
    ),
  };
}

/** Validation, gates and steps all need this list, which can have thousands of items. */
const queuesOf = memoize((wanted: Vars['rabbit_entities_queues']) => wanted.map((each) => queue(each)));

/** All that should exist, except {@link topicKinds}. */
export function presentKinds(own: Vars): Kinds {
  return {
    ...vhostKinds(own),
    users: own.rabbit_entities_users.map(user),
    permissions: own.rabbit_entities_permissions.map(permission),
    parameters: own.rabbit_entities_parameters.map(parameter),
    'global parameters': own.rabbit_entities_global_parameters.map(globalParameter),
    // A policy applies to the queues that are declared after it.
    policies: own.rabbit_entities_policies.map(({ apply_to, mirror: _, ...rest }) =>
      definedPolicy({ ...rest, 'apply-to': apply_to }),
    ),
    exchanges: own.rabbit_entities_exchanges.map(exchange),
    queues: queuesOf(own.rabbit_entities_queues),
    bindings: own.rabbit_entities_bindings.map(binding),
  };
}

export function topicKinds(own: Vars): Kinds {
  return { 'topic permissions': own.rabbit_entities_topic_permissions.map(topicPermission) };
}
