import type { HostView } from '../../lib/index.ts';
import type { ManagedItem } from '../domain/rabbitmq/entities/edits.ts';
import { absentKinds } from '../domain/rabbitmq/entities/kinds.ts';
import { removalOf } from '../domain/rabbitmq/entities/removal.ts';
import { resourceNames } from '../domain/resources.ts';
import { entitiesSettings, type Vars } from '../domain/settings/rabbitmq/entities.ts';
import { varsOf } from '../domain/vars-of.ts';
import type { Context } from './scope.ts';

/**
 * Returns whether an item is as good as gone, although check mode has not deleted it yet: a list that ends in `_absent` names it, its
 * virtual host or its user, or an earlier task would remove it.
 */
export function deletedBefore({ hosts, pending }: Context, host: HostView): (item: ManagedItem) => boolean {
  const own = varsOf<Vars>(host, entitiesSettings);
  const removers = [...Object.values(absentKinds(own)).flat(), ...hosts.flatMap(({ name }) => pending(name))];
  const absent = new Set(removers.flatMap((each) => resourceNames(each, 'absent')));
  return (item) =>
    ('vhost' in item && own.rabbit_entities_vhosts_absent.includes(item.vhost)) ||
    ('user' in item && own.rabbit_entities_users_absent.includes(item.user)) ||
    resourceNames(removalOf(item) ?? {}).some((name) => absent.has(name));
}
