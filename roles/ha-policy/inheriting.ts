import type { RoleHost, Task } from '../../lib/index.ts';
import type { Named } from '../domain/rabbitmq/entities/entities.ts';
import type { Live } from '../domain/rabbitmq/node/snapshot.ts';
import { derivedFrom } from '../domain/rabbitmq/policies/copies.ts';
import { queueKeys } from '../domain/rabbitmq/policies/queue-keys.ts';
import { ENTITIES, statusOf } from '../domain/role-parts.ts';
import { entitiesSettings } from '../domain/settings/rabbitmq/entities.ts';
import type { Vars } from '../domain/settings/rabbitmq/policy.ts';
import { policy } from './policy.ts';

const KEY = 'target-group-size';

/** The policies of the inventory that inherit the group size, and their copies, each with that size. */
export function inheritedSizes(
  { vars, setting }: RoleHost<Vars>,
  { version, migrated }: Live,
  brokers: number,
): readonly (Named & { readonly size: number })[] {
  if (!version) return [];
  return setting(entitiesSettings, 'rabbit_entities_policies').flatMap((each) => {
    const size = queueKeys(each, { vars, version, brokers, migrated })[KEY];
    if (typeof size !== 'number') return [];
    return [each, ...derivedFrom(each)].map(({ vhost, name }) => ({ vhost, name, size }));
  });
}

/** Updates the inherited group size in a playbook without the role rabbit-entities, such as scale-in.ts. */
export function resizedPolicies(
  host: RoleHost<Vars>,
  live: Live | undefined,
  brokers: number,
): readonly Task[] {
  if (live === undefined || statusOf(host, ENTITIES) !== 'absent') return [];
  return inheritedSizes(host, live, brokers).flatMap(({ vhost, name, size }) => {
    const now = live.policies?.find((each) => each.vhost === vhost && each.name === name);
    if (now === undefined || (now.definition[KEY] ?? size) === size) return [];
    return policy({ ...now, definition: { ...now.definition, [KEY]: size } });
  });
}
