import type { Gate, HostView } from '../../lib/index.ts';
import { type Entities, readEntities } from '../domain/rabbitmq/entities/entities.ts';
import { askEntities, type Entity, lookupsOf } from '../domain/rabbitmq/entities/entity.ts';
import { clusterOf } from '../domain/rabbitmq/membership/cluster-step.ts';
import type { Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { entitiesSettings, type Vars } from '../domain/settings/rabbitmq/entities.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { varsOf } from '../domain/vars-of.ts';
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

interface Named {
  readonly name: string;
}

/** Virtual hosts and users that other entities need, but that neither exist nor are in the variables. */
function missing(
  own: Vars,
  state: { readonly vhosts: readonly Named[]; readonly users: readonly Named[] },
): readonly string[] {
  // A definitions file may contain them. If not, the broker reports the error.
  if (own.rabbit_entities_definitions.length > 0) return [];
  const vhosts = new Set([...names(state.vhosts), ...names(own.rabbit_entities_vhosts)]);
  const users = new Set([...names(state.users), ...names(own.rabbit_entities_users)]);
  const reasons = new Set<string>();
  const onVhost = (what: string, vhost: string) => {
    if (!vhosts.has(vhost)) reasons.add(`${what} needs the virtual host ${vhost}, which does not exist`);
  };
  for (const { user, vhost } of [
    ...own.rabbit_entities_permissions,
    ...own.rabbit_entities_topic_permissions,
  ]) {
    onVhost(`a permission of ${user}`, vhost);
    if (!users.has(user)) reasons.add(`a permission needs the user ${user}, who does not exist`);
  }
  for (const { name, vhost } of own.rabbit_entities_queues) onVhost(`the queue ${name}`, vhost);
  for (const { name, vhost } of own.rabbit_entities_exchanges) onVhost(`the exchange ${name}`, vhost);
  for (const { name, vhost } of own.rabbit_entities_parameters) onVhost(`the parameter ${name}`, vhost);
  for (const { name, vhost } of own.rabbit_entities_policies) onVhost(`the policy ${name}`, vhost);
  for (const { source, vhost } of own.rabbit_entities_bindings) onVhost(`a binding to ${source}`, vhost);
  return [...reasons];
}

function names(items: readonly Named[]): readonly string[] {
  return items.map(({ name }) => name);
}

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
