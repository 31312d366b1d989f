import type { HostView } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import { claimOf } from '../domain/rabbitmq/entities/claim.ts';
import { readDefinitions } from '../domain/rabbitmq/entities/definitions.ts';
import { type Entity, leftOut, lookupsOf } from '../domain/rabbitmq/entities/entity.ts';
import type { Entities } from '../domain/rabbitmq/facts/entities.ts';
import { joinSettings } from '../domain/rabbitmq/settings/join.ts';

/** Whether something else manages the thing that a claim names. */
export type IsTaken = (thing: string) => boolean;

/** What the role rabbit-join manages: its administrator, guest, and the name of the cluster. */
export function takenByJoin({ setting }: Pick<HostView, 'setting'>): IsTaken {
  if (setting(joinSettings, 'rabbit_admin_password') === undefined) return () => false;
  const admin = setting(joinSettings, 'rabbit_admin_user');
  const removed = setting(joinSettings, 'rabbit_guest') === 'remove' && admin !== 'guest' ? ['guest'] : [];
  const things = [admin, ...removed].map((name) => claimOf('user', name));
  if (setting(joinSettings, 'rabbit_cluster_name') !== undefined)
    things.push(claimOf('global parameter', 'cluster_name'));
  const beginnings = removed.flatMap((name) => [
    claimOf('permissions', name, ''),
    claimOf('topic permissions', name, ''),
  ]);
  if (setting(joinSettings, 'rabbit_admin_permissions') === 'all')
    beginnings.push(claimOf('permissions', admin, ''));
  return (thing) => things.includes(thing) || beginnings.some((start) => thing.startsWith(start));
}

/**
 * The entities of a definitions file, without those that the inventory manages. Those get a warning if the cluster has other values
 * than the file.
 */
export function entitiesOfFile(path: string, isTaken: IsTaken): readonly Entity[] {
  const all = readDefinitions(path);
  const taken = new Set(all.filter(({ claims }) => Object.keys(claims).some(isTaken)));
  if (taken.size === 0) return all;
  const warning = (state: Entities) => {
    const titles = [...taken]
      .filter((each) => each.refusal?.(state) || each.differences(state).length > 0)
      .map(({ title }) => title);
    return titles.length === 0 ? [] : [`the inventory decides instead of ${path} about: ${few(titles)}`];
  };
  return [
    ...all.filter((each) => !taken.has(each)),
    { ...leftOut(path, warning), lookups: lookupsOf([...taken]) },
  ];
}
