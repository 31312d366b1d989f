import type { HostView, StepContext } from '../../lib/index.ts';
import { checkPermissionOf, checkUsersOf } from '../domain/haproxy/check-user.ts';
import type { Live } from '../domain/rabbitmq/node/snapshot.ts';
import type { Vars } from '../domain/settings/rabbitmq/entities.ts';

/** Adds the user of the proxies' check, with its permission if the virtual host exists after the run. */
export function withCheckUser(
  vars: Vars,
  { host, live }: { readonly host: HostView; readonly live?: Pick<Live, 'vhosts'> | undefined },
  groups: Pick<StepContext<unknown>, 'group'>,
): Vars {
  const users = checkUsersOf(host, groups);
  if (users.length === 0) return vars;
  const permission = checkPermissionOf(host);
  const vhosts = [...(live?.vhosts ?? ['/']), ...vars.rabbit_entities_vhosts.map(({ name }) => name)];
  const exists =
    vhosts.includes(permission.vhost) && !vars.rabbit_entities_vhosts_absent.includes(permission.vhost);
  return {
    ...vars,
    rabbit_entities_users: [...vars.rabbit_entities_users, ...users],
    rabbit_entities_permissions: [...vars.rabbit_entities_permissions, ...(exists ? [permission] : [])],
  };
}
