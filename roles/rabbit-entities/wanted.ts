import type { RoleHost } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import { combined, combinedIfMany } from '../domain/rabbitmq/entities/combined.ts';
import { definitions, readDefinitions } from '../domain/rabbitmq/entities/definitions.ts';
import type { Entities } from '../domain/rabbitmq/entities/entities.ts';
import { type Entity, leftOut, lookupsOf } from '../domain/rabbitmq/entities/entity.ts';
import {
  absentKinds,
  type Kinds,
  presentKinds,
  topicKinds,
  vhostKinds,
} from '../domain/rabbitmq/entities/kinds.ts';
import { permission } from '../domain/rabbitmq/entities/permission.ts';
import type { IsTaken } from '../domain/rabbitmq/entities/taken-by-join.ts';
import { hasResource, resourceNames } from '../domain/resources.ts';
import type { Vars } from '../domain/settings/rabbitmq/entities.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { featureFlags } from './feature-flags.ts';

/** The virtual hosts in the variables of one host, with their limits, and those in its files. */
export function wantedVhosts(own: Vars): readonly Entity[] {
  const named = new Set([
    '/',
    ...own.rabbit_entities_vhosts.map(({ name }) => name),
    ...own.rabbit_entities_vhosts_absent,
  ]);
  const ofFiles = own.rabbit_entities_definitions.flatMap((path) => {
    const found = readDefinitions(path).filter(({ vhost: name }) => name !== undefined && !named.has(name));
    return found.length === 0 ? [] : [combined(`virtual hosts of ${path}`, found.map(onlyCreated))];
  });
  return [...combineKinds(vhostKinds(own)), ...ofFiles];
}

/** A virtual host that is left as it is if it exists: ha-policy may manage its default queue type. */
function onlyCreated(entity: Entity): Entity {
  const { title, resources, edits } = entity;
  return {
    title,
    things: () => entity.things?.() ?? [],
    resources: resources.slice(0, 1),
    differences: (state) => entity.differences(state).filter(({ what }) => what === 'virtual host'),
    edits,
  };
}

/** All entities of one host, ordered so that each comes after those it needs. @param isTaken what other roles manage */
export function wantedEntities(own: Vars, isTaken?: IsTaken): readonly Entity[] {
  const first = combineKinds(kindsOf(own));
  // RabbitMQ 4.3 accepts them only for exchanges that exist.
  const last = combineKinds(topicKinds(own));
  const isManaged = (item: string) =>
    isTaken?.(item) || [...first, ...last].some((each) => hasResource(each, item));
  const files = own.rabbit_entities_definitions.map((path) =>
    definitions(path, entitiesOfFile(path, isManaged)),
  );
  return [...first, ...files, ...last];
}

/**
 * The entities of a definitions file, without those that the inventory manages. Those get a warning if the cluster has other values
 * than the file.
 */
function entitiesOfFile(path: string, isTaken: IsTaken): readonly Entity[] {
  const all = readDefinitions(path);
  const taken = new Set(all.filter((each) => resourceNames(each).some(isTaken)));
  if (taken.size === 0) return all;
  const warning = (state: Entities) => {
    const titles = [...taken]
      .filter((each) => each.refusal?.(state) || each.differences(state).length > 0)
      .map(({ title }) => title);
    return titles.length === 0 ? [] : [`the inventory takes precedence over ${path} for: ${few(titles)}`];
  };
  return [
    ...all.filter((each) => !taken.has(each)),
    { ...leftOut(path, warning), lookups: lookupsOf([...taken]) },
  ];
}

/** Each entity in the variables, without those in files. */
export function listedEntities(own: Vars): readonly Entity[] {
  return Object.values({ ...kindsOf(own), ...topicKinds(own) }).flat();
}

/** Whether the variables have any entity or file. */
export function hasEntities({
  rabbit_entities_plugins: _,
  rabbit_entities_plugins_absent: __,
  ...lists
}: Vars): boolean {
  return Object.values(lists).some((list) => list.length > 0);
}

function combineKinds(kinds: Kinds): readonly Entity[] {
  return Object.entries(kinds).flatMap(([kind, entities]) => combinedIfMany(kind, entities));
}

function kindsOf(own: Vars): Kinds {
  const flags = own.rabbit_entities_feature_flags;
  return {
    'feature flags': flags.length > 0 ? [featureFlags(flags)] : [],
    ...absentKinds(own),
    ...presentKinds(own),
  };
}

/**
 * The role rabbit-join gives its administrator all permissions on every virtual host. This adds them for virtual hosts
 * that are created here. Otherwise rabbit-join would change something in the next run.
 */
export function administrators(
  host: Pick<RoleHost<Vars>, 'vars' | 'setting'>,
  state: Pick<Entities, 'vhosts' | 'users'> | undefined,
  check: boolean,
): readonly Entity[] {
  const own = host.vars;
  const named = host.setting(joinSettings, 'rabbit_admin_user');
  const managed = host.setting(joinSettings, 'rabbit_admin_password');
  if (managed === undefined || state === undefined) return [];
  // In check mode, that role may not have created the user yet.
  if (!check && !state.users.some(({ name }) => name === named)) return [];
  const permitted = own.rabbit_entities_permissions.filter(({ user: other }) => other === named);
  const hasAll = host.setting(joinSettings, 'rabbit_admin_permissions') === 'all';
  const ofFiles = (hasAll ? own.rabbit_entities_definitions : [])
    .flatMap(readDefinitions)
    .flatMap(({ vhost: name }) => name ?? []);
  const permissions = [...new Set([...own.rabbit_entities_vhosts.map(({ name }) => name), ...ofFiles])]
    .filter(
      (name) =>
        !state.vhosts.some((each) => each.name === name) && !own.rabbit_entities_vhosts_absent.includes(name),
    )
    .filter((name) => !permitted.some(({ vhost: on }) => on === name))
    .map((name) => permission({ user: named, vhost: name, configure: '.*', write: '.*', read: '.*' }));
  return combinedIfMany(`permissions of ${named}`, permissions);
}
