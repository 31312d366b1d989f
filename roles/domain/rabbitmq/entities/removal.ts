import { resource } from '../../resources.ts';
import type { ManagedItem, MetadataEdit } from './edits.ts';
import { type Entities, entityName, queueType } from './entities.ts';
import type { Entity } from './entity.ts';
import { globalParameterAbsent, limitsOf, parameter, parameterAbsent, policyAbsent } from './parameter.ts';
import { permissionAbsent, topicPermissionAbsent } from './permission.ts';
import { bindingAbsent, exchangeAbsent, queueAbsent } from './topology.ts';
import { userAbsent } from './user.ts';
import { tagSet, vhost, vhostAbsent } from './vhost.ts';

/** Whether the cluster has the item. The state must have looked it up. */
export function exists(item: ManagedItem, state: Entities): boolean {
  return (removalOf(item)?.differences(state).length ?? 0) > 0;
}

/** The entity that removes an item, and nothing else. Undefined for a kind that this release does not know. */
export function removalOf(item: ManagedItem): Entity | undefined {
  switch (item.what) {
    case 'vhost':
      return vhostAbsent(item.name);
    case 'user':
      return userAbsent(item.name);
    case 'global_parameter':
      return globalParameterAbsent(item.name);
    case 'permission':
      return permissionAbsent(item);
    case 'topic_permission':
      return topicPermissionAbsent(item);
    case 'parameter':
      return parameterAbsent(item);
    case 'policy':
      return policyAbsent(item);
    case 'queue':
      return queueAbsent(item);
    case 'exchange':
      return exchangeAbsent(item);
    case 'binding':
      return bindingAbsent(item);
    case 'user_tag':
      return without(`tag ${item.name} of user ${item.user}`, ({ users }) => {
        const { tags = [] } = users.find(({ name }) => name === item.user) ?? {};
        const others = tags.filter((tag) => tag !== item.name);
        return tags.includes(item.name) && [{ do: 'tags', user: item.user, tags: others }];
      });
    case 'user_limit':
      return without(`limit ${item.name} of user ${item.user}`, ({ users }) => {
        const { limits = {} } = users.find(({ name }) => name === item.user) ?? {};
        return item.name in limits && [{ do: 'remove', ...item }];
      });
    case 'vhost_tag':
      return without(`tag ${item.name} of virtual host ${item.vhost}`, (state) => {
        const tags = tagSet(vhostIn(state, item)?.tags ?? []);
        const others = tags.filter((tag) => tag !== item.name);
        return tags.includes(item.name) && vhost({ name: item.vhost, tags: others }).edits(state, []);
      });
    case 'vhost_limit':
      return without(`limit ${item.name} of virtual host ${item.vhost}`, (state) => {
        const { [item.name]: limit, ...value } = limitsOf(state, item.vhost);
        const all = { vhost: item.vhost, component: 'vhost-limits', name: 'limits' };
        const rest = Object.keys(value).length > 0 ? parameter({ ...all, value }) : parameterAbsent(all);
        return limit !== undefined && rest.edits(state, []);
      });
    case 'vhost_description':
      return without(`description of virtual host ${item.vhost}`, (state) => {
        const description = item.vhost === '/' ? 'Default virtual host' : '';
        const now = vhostIn(state, item)?.description;
        return !!now && now !== description && vhost({ name: item.vhost, description }).edits(state, []);
      });
    case 'default_queue_type':
      return without(`default queue type of virtual host ${item.vhost}`, (state) => {
        const now = queueType(vhostIn(state, item)?.defaultQueueType ?? 'classic');
        const classic = vhost({ name: item.vhost, default_queue_type: 'classic' });
        return now !== 'classic' && now !== 'undefined' && classic.edits(state, []);
      });
    case 'feature_flag':
      // No edit disables one.
      return without(
        `feature flag ${item.name}`,
        ({ featureFlags }) => featureFlags.some(({ name, enabled }) => name === item.name && enabled) && [],
      );
    default:
      return undefined;
  }
}

function vhostIn({ vhosts }: Entities, item: { readonly vhost: string }) {
  return vhosts.find(({ name }) => name === item.vhost);
}

/** A property that should not be set. @param editsOf false if it is not */
function without(title: string, editsOf: (state: Entities) => readonly MetadataEdit[] | false): Entity {
  const [what = title] = title.split(' of ');
  return {
    title: `${title} absent`,
    resources: [resource(entityName('property', title), 'absent')],
    differences: (state) => (editsOf(state) ? [{ what, from: 'present', to: 'absent' }] : []),
    edits: (state) => editsOf(state) || [],
  };
}
