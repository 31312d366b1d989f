import type { Layout, Task } from '../../lib/index.ts';
import { checkPermissionOf, checkUsersOf } from '../domain/haproxy/check-user.ts';
import { entriesIn, forgottenInCluster } from '../domain/ownership/in-cluster.ts';
import { listedBy } from '../domain/ownership/listed.ts';
import { entryOf, ownerOf } from '../domain/ownership/recording.ts';
import { combinedIfMany } from '../domain/rabbitmq/entities/combined.ts';
import { definitionsFirst } from '../domain/rabbitmq/entities/definitions-saved.ts';
import { MADE_PARAMETER, type ManagedItem } from '../domain/rabbitmq/entities/edits.ts';
import { askEntities, type Entity, entityTask } from '../domain/rabbitmq/entities/entity.ts';
import { policyChangesOf, warnOfLostMirrors } from '../domain/rabbitmq/entities/lost-mirrors.ts';
import { permission } from '../domain/rabbitmq/entities/permission.ts';
import { removalOf } from '../domain/rabbitmq/entities/removal.ts';
import { user } from '../domain/rabbitmq/entities/user.ts';
import { vhost } from '../domain/rabbitmq/entities/vhost.ts';
import { type Cluster, clusterOf, runningMembers } from '../domain/rabbitmq/membership/cluster-step.ts';
import type { Vars } from '../domain/settings/leftovers.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { unboundQueuesWarning } from './bindings.ts';
import { deletedBefore } from './deleted.ts';
import { type Context, isWhole, narrowed } from './scope.ts';
import { type Leftover, staying } from './staying.ts';

type Host = Context['hosts'][number];

/** Entities in the order of their removal, with their plurals. Properties follow one by one, because several share one value. */
const ORDER: Readonly<Partial<Record<ManagedItem['what'], string>>> = {
  parameter: 'parameters',
  binding: 'bindings',
  exchange: 'exchanges',
  policy: 'policies',
  topic_permission: 'topic permissions',
  permission: 'permissions',
  global_parameter: 'global parameters',
};

/** Removes what the cluster's record has and the variables of no broker list. */
export async function inCluster(context: Context): Promise<Layout<Vars> | undefined> {
  const brokers = narrowed(context, 'broker');
  const cluster = await clusterOf(brokers, brokers.hosts);
  const live = cluster?.live;
  if (cluster === undefined || !live?.running) return undefined;
  const recorded = entriesIn(live, ownerOf(cluster.host));
  if (recorded === undefined)
    context.warn(
      `nothing is removed from the cluster, because its global parameter ${MADE_PARAMETER} has another format: use the newer ts-play that wrote it`,
    );
  let entries = recorded ?? [];
  // Brokers usually share their variables, so the first one leaves nothing.
  for (const host of brokers.playHosts) {
    if (entries.length === 0) break;
    const ofProxies = checkUsersOf(host, context)
      .flatMap((each) => [user(each), permission(checkPermissionOf(host))])
      .flatMap(({ things }) => things?.() ?? []);
    const listed = new Set([...listedBy(host, live), ...ofProxies.map(entryOf)]);
    entries = entries.filter((entry) => !listed.has(entry));
  }
  if (entries.length === 0 || !isWhole(context)) return undefined;
  const tasks = await removals(brokers, cluster, entries);
  return ({ name }) => (name === cluster.host.name ? tasks : []);
}

async function removals(
  context: Context,
  cluster: Cluster<Host>,
  entries: readonly string[],
): Promise<readonly Task[]> {
  const { host } = cluster;
  const all = entries.flatMap((entry) => leftoverOf(JSON.parse(entry), host));
  const held = askEntities(all.map(({ removal }) => removal));
  const state = (await context.query([host], held)).get(host.name);
  if (state === undefined) return [];
  const isDeleted = deletedBefore(context, host);
  const present = all.filter(
    ({ item, removal }) =>
      !isDeleted(item) && removal.differences(state).length + (removal.kept?.(state).length ?? 0) > 0,
  );
  const stay = await staying(context, host, present, state);
  const going = present.filter((each) => !stay.has(each));
  const unbound = unboundQueuesWarning(host, going, isDeleted);
  if (unbound !== undefined) context.warn(unbound);
  await warnOfLostMirrors(
    context,
    cluster,
    policyChangesOf(
      going.map(({ removal }) => removal),
      state,
    ),
  );
  const owner = ownerOf(host);
  const forgotten = all.filter((each) => !stay.has(each)).map(({ item }) => entryOf(item));
  return [
    ...(going.length > 0 ? definitionsFirst(context, runningMembers(cluster, context.hosts)) : []),
    ...inOrder(going).map((entity) => entityTask({ entity, held: () => held }, { timeLimit: 3600 })),
    ...(forgotten.length > 0 ? [forgottenInCluster({ entries: forgotten, ...(owner && { owner }) })] : []),
  ];
}

function leftoverOf(item: ManagedItem, { setting }: Host): readonly Leftover[] {
  if (item.what !== 'default_queue_type') {
    const removal = removalOf(item);
    return removal ? [{ item, removal }] : [];
  }
  const type = setting(configSettings, 'rabbit_config_default_queue_type') ?? 'classic';
  const entity = vhost({ name: item.vhost, default_queue_type: type });
  const removal: Entity = {
    ...entity,
    title: `default queue type ${type} on ${item.vhost}`,
    resources: [],
    differences: (state) => entity.differences(state).filter(({ what }) => what !== 'virtual host'),
  };
  return [{ item, removal }];
}

function inOrder(going: readonly Leftover[]): readonly Entity[] {
  const of = (matches: (what: string) => boolean) =>
    going.flatMap(({ item, removal }) => (matches(item.what) ? removal : []));
  return [
    ...Object.entries(ORDER).flatMap(([kind, plural]) =>
      combinedIfMany(
        `${plural} absent`,
        of((what) => what === kind),
      ),
    ),
    ...of((what) => !(what in ORDER)),
  ];
}
