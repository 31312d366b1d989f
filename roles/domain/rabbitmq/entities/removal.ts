import type { Entities } from '../facts/entities.ts';
import { queueType } from '../facts/entities.ts';
import type { MetadataEdit } from '../writer/edits.ts';
import { claimOf } from './claim.ts';
import type { Entity } from './entity.ts';
import { globalParameterAbsent, limitsOf, parameter, parameterAbsent, policyAbsent } from './parameter.ts';
import { permissionAbsent, topicPermissionAbsent } from './permission.ts';
import type { Thing } from './thing.ts';
import { bindingAbsent, exchangeAbsent, queueAbsent } from './topology.ts';
import { userAbsent } from './user.ts';
import { tagSet, vhost, vhostAbsent } from './vhost.ts';

/** Whether the cluster has the thing. The state must have looked it up. */
export function exists(thing: Thing, state: Entities): boolean {
  return (removalOf(thing)?.differences(state).length ?? 0) > 0;
}

/** The entity that removes a thing, and nothing else. Undefined for a kind that this release does not know. */
export function removalOf(thing: Thing): Entity | undefined {
  switch (thing.what) {
    case 'vhost':
      return vhostAbsent(thing.name);
    case 'user':
      return userAbsent(thing.name);
    case 'global_parameter':
      return globalParameterAbsent(thing.name);
    case 'permission':
      return permissionAbsent(thing);
    case 'topic_permission':
      return topicPermissionAbsent(thing);
    case 'parameter':
      return parameterAbsent(thing);
    case 'policy':
      return policyAbsent(thing);
    case 'queue':
      return queueAbsent(thing);
    case 'exchange':
      return exchangeAbsent(thing);
    case 'binding':
      return bindingAbsent(thing);
    case 'user_tag':
      return without(`tag ${thing.name} of user ${thing.user}`, ({ users }) => {
        const { tags = [] } = users.find(({ name }) => name === thing.user) ?? {};
        const others = tags.filter((tag) => tag !== thing.name);
        return tags.includes(thing.name) && [{ do: 'tags', user: thing.user, tags: others }];
      });
    case 'user_limit':
      return without(`limit ${thing.name} of user ${thing.user}`, ({ users }) => {
        const { limits = {} } = users.find(({ name }) => name === thing.user) ?? {};
        return thing.name in limits && [{ do: 'remove', ...thing }];
      });
    case 'vhost_tag':
      return without(`tag ${thing.name} of virtual host ${thing.vhost}`, (state) => {
        const tags = tagSet(vhostIn(state, thing)?.tags ?? []);
        const others = tags.filter((tag) => tag !== thing.name);
        return tags.includes(thing.name) && vhost({ name: thing.vhost, tags: others }).edits(state, []);
      });
    case 'vhost_limit':
      return without(`limit ${thing.name} of virtual host ${thing.vhost}`, (state) => {
        const { [thing.name]: limit, ...value } = limitsOf(state, thing.vhost);
        const all = { vhost: thing.vhost, component: 'vhost-limits', name: 'limits' };
        const rest = Object.keys(value).length > 0 ? parameter({ ...all, value }) : parameterAbsent(all);
        return limit !== undefined && rest.edits(state, []);
      });
    case 'vhost_description':
      return without(`description of virtual host ${thing.vhost}`, (state) => {
        const description = thing.vhost === '/' ? 'Default virtual host' : '';
        const now = vhostIn(state, thing)?.description;
        return !!now && now !== description && vhost({ name: thing.vhost, description }).edits(state, []);
      });
    case 'default_queue_type':
      return without(`default queue type of virtual host ${thing.vhost}`, (state) => {
        const now = queueType(vhostIn(state, thing)?.defaultQueueType ?? 'classic');
        const classic = vhost({ name: thing.vhost, default_queue_type: 'classic' });
        return now !== 'classic' && now !== 'undefined' && classic.edits(state, []);
      });
    case 'feature_flag':
      // No edit disables one.
      return without(
        `feature flag ${thing.name}`,
        ({ featureFlags }) => featureFlags.some(({ name, enabled }) => name === thing.name && enabled) && [],
      );
    default:
      return undefined;
  }
}

function vhostIn({ vhosts }: Entities, thing: { readonly vhost: string }) {
  return vhosts.find(({ name }) => name === thing.vhost);
}

/** A property that should not be set. @param editsOf false if it is not */
function without(title: string, editsOf: (state: Entities) => readonly MetadataEdit[] | false): Entity {
  const [what = title] = title.split(' of ');
  return {
    title: `${title} absent`,
    claims: { [claimOf('property', title)]: 'absent' },
    differences: (state) => (editsOf(state) ? [{ what, from: 'present', to: 'absent' }] : []),
    edits: (state) => editsOf(state) || [],
  };
}
