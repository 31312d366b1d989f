import { type Change, sh } from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import type { Permission } from '../node/snapshot.ts';
import { isClosedByPermissions } from '../versions/capabilities.ts';
import { partsThatDiffer } from './compare.ts';
import { entityName, type TopicPermission } from './entities.ts';
import { absent, type Entity } from './entity.ts';

export function permission(wanted: Permission): Entity {
  const { user, vhost } = wanted;
  return {
    title: `permissions of ${user} on ${vhost}`,
    resources: [
      resource(permissionName(user, vhost), [wanted.configure, wanted.write, wanted.read].join(' ')),
    ],
    things: () => [{ what: 'permission', user, vhost }],
    differences({ permissions, version }) {
      const now = permissions.find((each) => each.user === user && each.vhost === vhost);
      const { configure, write, read } = wanted;
      if (now)
        return withClosedConnections(version, partsThatDiffer(now, wanted, ['configure', 'write', 'read']));
      return [{ what: 'permissions', from: 'absent', to: sh`${[configure, write, read]}`.toString() }];
    },
    edits: () => [{ do: 'import', definitions: { permissions: [{ ...wanted }] } }],
  };
}

export function permissionAbsent({ user, vhost }: { readonly user: string; readonly vhost: string }): Entity {
  return absent(
    `permissions of ${user} on ${vhost}`,
    permissionName(user, vhost),
    ({ permissions }) => permissions.some((each) => each.user === user && each.vhost === vhost),
    { what: 'permission', user, vhost },
  );
}

export function topicPermission(wanted: TopicPermission): Entity {
  const { user, vhost, exchange } = wanted;
  return {
    title: `topic permissions of ${user} on ${vhost} ${exchange}`,
    resources: [
      resource(entityName('topic permissions', user, vhost, exchange), `${wanted.write} ${wanted.read}`),
    ],
    things: () => [{ what: 'topic_permission', user, vhost, exchange }],
    differences({ topicPermissions, version }) {
      const now = topicPermissions.find(
        (each) => each.user === user && each.vhost === vhost && each.exchange === exchange,
      );
      const added = {
        what: 'topic permissions',
        from: 'absent',
        to: sh`${[wanted.write, wanted.read]}`.toString(),
      };
      return withClosedConnections(version, now ? partsThatDiffer(now, wanted, ['write', 'read']) : [added]);
    },
    edits: () => [{ do: 'import', definitions: { topic_permissions: [{ ...wanted }] } }],
  };
}

export function topicPermissionAbsent(gone: Omit<TopicPermission, 'write' | 'read'>): Entity {
  const { user, vhost, exchange } = gone;
  return absent(
    `topic permissions of ${user} on ${vhost} ${exchange}`,
    entityName('topic permissions', user, vhost, exchange),
    ({ topicPermissions }) =>
      topicPermissions.some(
        (each) => each.user === user && each.vhost === vhost && each.exchange === exchange,
      ),
    { what: 'topic_permission', user, vhost, exchange },
  );
}

/** The changes of a user's permissions, and what the broker does to the user's connections then. */
export function withClosedConnections(version: string | null, changes: readonly Change[]): readonly Change[] {
  if (changes.length === 0 || !version || !isClosedByPermissions(version)) return changes;
  return [...changes, { what: "the user's connections to the virtual host", to: 'closed' }];
}

function permissionName(user: string, vhost: string): string {
  return entityName('permissions', user, vhost);
}
