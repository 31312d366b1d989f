import { isOfParking } from '../../domain/rabbitmq/dead-letters/names.ts';
import { isRecordPart } from '../../domain/rabbitmq/entities/edits.ts';
import { type Entities, queueType } from '../../domain/rabbitmq/entities/entities.ts';
import type { Entity } from '../../domain/rabbitmq/entities/entity.ts';
import {
  definedPolicy,
  globalParameter,
  limitsOf,
  parameter,
  vhostLimits,
} from '../../domain/rabbitmq/entities/parameter.ts';
import { permission, topicPermission } from '../../domain/rabbitmq/entities/permission.ts';
import { binding, exchange, queue } from '../../domain/rabbitmq/entities/topology.ts';
import { user } from '../../domain/rabbitmq/entities/user.ts';
import { vhost } from '../../domain/rabbitmq/entities/vhost.ts';

/** An entity of the cluster as an item of a variable. */
export interface Candidate {
  readonly item: Readonly<Record<string, unknown>>;
  /** What the role rabbit-entities makes of it. */
  readonly entities: readonly Entity[];
}

/** A variable of the role rabbit-entities, with all entities of the cluster that belong in it. */
export interface Kind {
  readonly variable: string;
  /** The command that shows the same. */
  readonly from: string;
  readonly candidates: readonly Candidate[];
}

/** Global parameters that the broker or another variable sets. */
const OWN_PARAMETERS = [
  'cluster_name',
  'cluster_tags',
  'internal_cluster_id',
  'imported_definition_hash_value',
];

/**
 * Everything in a cluster, by variable.
 * @param managed users that the role rabbit-join manages, with their permissions
 */
export function candidatesOf(state: Entities, managed: readonly string[]): readonly Kind[] {
  const isFree = (name: string) => !managed.includes(name);
  const kind = <T>(
    name: string,
    from: string,
    all: readonly T[],
    make: (each: T) => readonly [item: object, ...entities: Entity[]],
  ): Kind => ({
    variable: `rabbit_entities_${name}`,
    from: `rabbitmqctl ${from}`,
    candidates: all.flatMap((each) => {
      const [item, ...entities] = make(each);
      return isOfParking(Object(item).name) ? [] : { item: filled(item), entities };
    }),
  });
  return [
    kind('vhosts', 'list_vhosts', state.vhosts, ({ name, description, tags, defaultQueueType: type }) => {
      const short = type === null || type === 'undefined' ? 'classic' : queueType(type);
      // Classic is the default. Without it the role ha-policy can change the type later.
      const wanted = { name, description, tags, default_queue_type: short === 'classic' ? undefined : short };
      const limits = limitsOf(state, name);
      return [{ ...wanted, limits }, vhost(wanted), vhostLimits(name, limits)];
    }),
    kind(
      'users',
      'list_users',
      state.users.filter(({ name }) => isFree(name)),
      ({ name, tags, limits }) => [{ name, tags, limits }, user({ name, tags, limits })],
    ),
    kind(
      'permissions',
      'list_permissions',
      state.permissions.filter((each) => isFree(each.user)),
      (each) => [each, permission(each)],
    ),
    kind('topic_permissions', 'list_topic_permissions', state.topicPermissions, (each) => [
      each,
      topicPermission(each),
    ]),
    kind(
      'parameters',
      'list_parameters',
      state.parameters.filter(({ component }) => component !== 'vhost-limits'),
      (each) => [each, parameter(each)],
    ),
    kind(
      'global_parameters',
      'list_global_parameters',
      state.globalParameters.filter(({ name }) => !OWN_PARAMETERS.includes(name) && !isRecordPart(name)),
      (each) => [each, globalParameter(each)],
    ),
    kind('policies', 'list_policies', state.policies, (each) => {
      const { 'apply-to': apply_to, ...rest } = each;
      return [{ ...rest, apply_to }, definedPolicy(each)];
    }),
    kind('exchanges', 'list_exchanges', state.exchanges, (each) => [each, exchange(each)]),
    kind('queues', 'list_queues', state.queues, (each) => {
      const { 'x-queue-type': _, ...rest } = each.arguments;
      const wanted = { ...each, type: queueType(each.type), arguments: rest };
      return [wanted, queue(wanted)];
    }),
    kind('bindings', 'list_bindings', state.bindings, (each) => [each, binding(each)]),
  ];
}

/** Properties that a variable needs even if they are empty. */
const REQUIRED = ['value', 'definition', 'pattern', 'configure', 'write', 'read'];
const DEFAULTS: Readonly<Record<string, unknown>> = { durable: true, auto_delete: false, internal: false };

/** Without empty values and defaults. */
function filled(item: object): Candidate['item'] {
  return Object.fromEntries(
    Object.entries(item).filter(
      ([key, value]) => REQUIRED.includes(key) || !(isEmpty(value) || DEFAULTS[key] === value),
    ),
  );
}

function isEmpty(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.keys(value).length === 0;
  return value === undefined || value === '';
}
