import type { HostView } from '../../../../lib/index.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { entityName } from './entities.ts';

/** Whether something else manages the item that a resource names. */
export type IsTaken = (item: string) => boolean;

/** What the role rabbit-join manages: its administrator, guest, and the name of the cluster. */
export function takenByJoin({ setting }: Pick<HostView, 'setting'>): IsTaken {
  if (setting(joinSettings, 'rabbit_admin_password') === undefined) return () => false;
  const admin = setting(joinSettings, 'rabbit_admin_user');
  const removed = setting(joinSettings, 'rabbit_guest') === 'remove' && admin !== 'guest' ? ['guest'] : [];
  const items = [admin, ...removed].map((name) => entityName('user', name));
  if (setting(joinSettings, 'rabbit_cluster_name') !== undefined)
    items.push(entityName('global parameter', 'cluster_name'));
  const beginnings = removed.flatMap((name) => [
    entityName('permissions', name, ''),
    entityName('topic permissions', name, ''),
  ]);
  if (setting(joinSettings, 'rabbit_admin_permissions') === 'all')
    beginnings.push(entityName('permissions', admin, ''));
  return (item) => items.includes(item) || beginnings.some((start) => item.startsWith(start));
}
