import type { Gate, HostView } from '../../lib/index.ts';
import { clusterOf } from '../domain/rabbitmq/cluster-step.ts';
import { askEntities, type Entity, lookupsOf } from '../domain/rabbitmq/entities/entity.ts';
import { type Entities, readEntities } from '../domain/rabbitmq/facts/entities.ts';
import type { Snapshot } from '../domain/rabbitmq/facts/snapshot.ts';
import { entitiesSettings, type Vars } from '../domain/settings/rabbitmq/entities.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { varsOf } from '../domain/vars-of.ts';
import { missing } from './missing.ts';
import { hasEntities, wantedEntities } from './wanted.ts';

/** A running cluster can have the wanted entities. Without one, the role checks this when the brokers run. */
export const possibleEntities: Gate = {
  name: 'the wanted entities are possible in the cluster',
  at: ['preflight'],
  async check(context) {
    const { next, query, roles } = context;
    const managed = next
      .map((host) => ({ ...host, vars: varsOf<Vars>(host, entitiesSettings) }))
      .filter(({ vars }) => hasEntities(vars));
    const [first] = managed;
    if (first === undefined) return [];
    const ofFirst = wantedEntities(first.vars);
    // The first host usually acts, so reading its entities now saves a round trip.
    const [cluster] = await Promise.all([
      clusterOf(context, managed),
      query([first], readEntities(lookupsOf(ofFirst))),
    ]);
    if (cluster === undefined) return [];
    const { host, nodes } = cluster;
    const entities = host === first ? ofFirst : wantedEntities(host.vars);
    const state = (await query([host], askEntities(entities))).get(host.name);
    if (state === undefined) return [];
    // The run itself may add what is missing now: rabbit-join its administrator, a plugin its feature flags.
    const admin = roles.includes('rabbit-join')
      ? [{ name: host.setting(joinSettings, 'rabbit_admin_user') }]
      : [];
    const vars = addsPlugins(host, nodes.get(host.name))
      ? { ...host.vars, rabbit_entities_feature_flags: [] }
      : host.vars;
    return impossible(vars, vars === host.vars ? entities : wantedEntities(vars), {
      ...state,
      coming: admin,
    });
  },
};

/**
 * Everything that is impossible, one sentence each.
 * @param state the cluster now, and users that it gets before its entities
 */
export function impossible(
  own: Vars,
  entities: readonly Entity[],
  state: Entities & { readonly coming?: readonly { readonly name: string }[] },
): readonly string[] {
  return [
    ...missing(own, { vhosts: state.vhosts, users: [...state.users, ...(state.coming ?? [])] }),
    ...entities.flatMap(({ refusal }) => refusal?.(state) ?? []),
  ];
}

function addsPlugins(host: HostView & { readonly vars: Vars }, node: Snapshot | undefined): boolean {
  const plugins = [...host.vars.rabbit_entities_plugins, ...host.setting(joinSettings, 'rabbit_plugins')];
  return plugins.some((name) => !node?.live?.applications.includes(name));
}
