import type { HostView, Task } from '../../../lib/index.ts';
import type { ClusterState, ObservedQueue } from '../../domain/migration/report/cluster-state.ts';
import type { Evaluation } from '../../domain/migration/report/model.ts';
import type { Term } from '../../domain/migration/terms/terms.ts';
import { combined } from '../../domain/rabbitmq/entities/combined.ts';
import type { Entities, Parameter } from '../../domain/rabbitmq/entities/entities.ts';
import { askEntities, type Entity, entityTask } from '../../domain/rabbitmq/entities/entity.ts';
import { definedPolicy, globalParameter, parameter } from '../../domain/rabbitmq/entities/parameter.ts';
import { permission, topicPermission } from '../../domain/rabbitmq/entities/permission.ts';
import { takenByJoin } from '../../domain/rabbitmq/entities/taken-by-join.ts';
import { user } from '../../domain/rabbitmq/entities/user.ts';
import { vhost } from '../../domain/rabbitmq/entities/vhost.ts';
import type { Policy } from '../../domain/rabbitmq/node/snapshot.ts';
import { MIGRATED_PARAMETER, migratedValue } from '../../domain/rabbitmq/queues/migrated.ts';
import { resourceNames } from '../../domain/resources.ts';
import { joinSettings } from '../../domain/settings/rabbitmq/join.ts';

/** The login of the shovels. It exists only during a migration. */
export const MOVER = 'ts-play-mover';

/** The old cluster at one moment. */
export interface Old {
  readonly clusterState: ClusterState;
  readonly entities: Entities;
  readonly terms: readonly Term[];
  readonly evaluation: Evaluation;
}

/** An entity for the new cluster. Two with the same key are equal. */
export interface Defined {
  readonly key: string;
  readonly entity: Entity;
}

const defined = <T>(make: (wanted: T) => Entity, wanted: T): Defined => {
  const entity = make(wanted);
  return { key: JSON.stringify([entity.title, wanted]), entity };
};

/** Shovels and federation upstreams. They start as soon as they are imported. */
export const isLink = ({ component, name }: Omit<Parameter, 'value'>): boolean =>
  ['shovel', 'federation-upstream'].includes(component) && !name.startsWith('ts-play-');

/** Whether a queue outlives its clients, and can be declared by its name. */
export const canMove = ({ exclusive, name }: ObservedQueue): boolean =>
  !exclusive && !name.startsWith('amq.');

export const policyEntity = ({ applyTo, ...rest }: Policy): Entity =>
  definedPolicy({ ...rest, 'apply-to': applyTo });

/** Users, virtual hosts and policies, without what the inventory decides on this new broker. */
export function settingsOf({ entities, evaluation }: Old, host: HostView): readonly Defined[] {
  const vhosts = evaluation.defaultTypes.map((each) => each.vhost);
  const isCopied = (each: { readonly user: string; readonly vhost: string }) =>
    each.user !== MOVER && vhosts.includes(each.vhost);
  const isTaken = takenByJoin(host);
  const copied = [
    ...evaluation.defaultTypes.map(({ vhost: name, type }) => {
      const { description, tags } = entities.vhosts.find((each) => each.name === name) ?? {};
      return defined(vhost, { name, description, tags, default_queue_type: type });
    }),
    ...entities.users
      .filter(({ name }) => name !== MOVER)
      .map(({ name, tags, limits, hash, algorithm }) =>
        defined(user, { name, tags, limits, hash: { value: hash, algorithm } }),
      ),
    ...entities.permissions.filter(isCopied).map((each) => defined(permission, each)),
    ...entities.topicPermissions.filter(isCopied).map((each) => defined(topicPermission, each)),
    defined(globalParameter, { name: MIGRATED_PARAMETER, value: migratedValue(vhosts) }),
    ...evaluation.policies.final.map((each) => defined(policyEntity, each)),
    ...evaluation.operatorPolicies.final.map(({ vhost: on, name, applyTo, ...rest }) =>
      defined(parameter, {
        vhost: on,
        component: 'operator_policy',
        name,
        value: { ...rest, 'apply-to': applyTo },
      }),
    ),
  ];
  // What the role rabbit-join would add in its next run.
  const admin = host.setting(joinSettings, 'rabbit_admin_user');
  const granted = vhosts.map((on) => defined(permission, fullAccess(admin, on)));
  const isOfJoin = ({ entity }: Defined) => resourceNames(entity).some(isTaken);
  return [...copied.filter((each) => !isOfJoin(each)), ...granted.filter(isOfJoin)];
}

export const fullAccess = (name: string, on: string) => ({
  user: name,
  vhost: on,
  configure: '.*',
  write: '.*',
  read: '.*',
});

/** One task for these entities, or none. */
export function imported(title: string, entities: readonly Entity[]): readonly Task[] {
  if (entities.length === 0) return [];
  // Without resources: the roles after it may set the same things in the way of the inventory.
  const entity = { ...combined(title, entities), resources: [] };
  const held = askEntities([entity]);
  return [entityTask({ entity, held: () => held }, { timeLimit: 3600 })];
}
