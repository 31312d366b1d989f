import type { HostView, RoleHost, StepContext, Task } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import { entriesIn, madeEntity } from '../domain/ownership/in-cluster.ts';
import { entryOf, ownerOf } from '../domain/ownership/recording.ts';
import { combinedIfMany } from '../domain/rabbitmq/entities/combined.ts';
import { hasDefinitionsFile, readDefinitions } from '../domain/rabbitmq/entities/definitions.ts';
import { askEntities, type Entity } from '../domain/rabbitmq/entities/entity.ts';
import { entityName } from '../domain/rabbitmq/entities/entity-name.ts';
import { definedPolicy } from '../domain/rabbitmq/entities/parameter.ts';
import { askOccupied, replication } from '../domain/rabbitmq/entities/replication.ts';
import { queue } from '../domain/rabbitmq/entities/topology.ts';
import { vhost } from '../domain/rabbitmq/entities/vhost.ts';
import { defaultTypeResources } from '../domain/rabbitmq/facts/entities.ts';
import type { Live, Policy } from '../domain/rabbitmq/facts/snapshot.ts';
import { hasResource, resourceNames } from '../domain/resources.ts';
import { entitiesSettings } from '../domain/settings/rabbitmq/entities.ts';
import { copyName, policySettings, type Vars } from '../domain/settings/rabbitmq/policy.ts';
import { classicLimitWarning, limitsOnlyQuorumQueues } from './classic-limits.ts';
import { asMigrated, type Compiled, companionOf, compile, copyOf, hasConfirms } from './definition.ts';

/**
 * Adds the tasks that replicate the inventory's other virtual hosts, and tells later roles what all of them manage.
 * @param main the tasks for `ha_policy_vhost`
 */
export async function withOtherVhosts(
  context: StepContext<Vars>,
  host: RoleHost<Vars>,
  live: Live | undefined,
  main: readonly Task[],
): Promise<readonly Task[]> {
  if (!live?.running || !live.version) return main;
  const { ha_policy_vhost: own, ha_policy_other_vhosts: mode } = host.vars;
  const before = (await context.received(replication, () => undefined)) ?? {
    main: own,
    others: [],
    managed: [],
  };
  const { version } = live;
  const wantedOn = (name: string) =>
    compile(asMigrated(host.vars, live, name), context.playHosts.length, version);
  const wanted = wantedOn(own);
  const names = before.main === own && mode !== 'none' ? candidates(context, host, live) : [];
  const others = await chosen(context, host, live, names);
  const companions = (hasConfirms(host.vars, version) ? [own, ...names] : [])
    .filter((name) => wantedOn(name).kind === 'mirrors' || (name !== own && !others.includes(name)))
    .map((name) => companionOf(wanted.policy, name));
  const tasks = [...main, ...tasksFor(others, companions, host, wantedOn)];
  if (limitsOnlyQuorumQueues(wanted) && host.vars.ha_policy_apply_to !== 'quorum_queues') {
    const typed = wanted.defaultQueueType ? withoutFixedType([own, ...others], host) : [];
    const untyped = [own, ...others].filter((name) => !typed.includes(name));
    const warning = classicLimitWarning(untyped, wanted, host, live);
    if (warning !== undefined) context.warn(warning);
  }
  context.handOff(replication, {
    main: before.main,
    others: [...new Set([...before.others, ...others])],
    managed: [
      ...before.managed,
      ...tasks.flatMap((each) => resourceNames(each)),
      // In a definitions file, an operator policy is a parameter.
      ...[...(wanted.operator ? [wanted.operator.name] : []), ...host.vars.ha_policy_operator_absent].map(
        (name) => entityName('parameter', own, 'operator_policy', name),
      ),
    ],
  });
  return tasks;
}

/** The virtual hosts of the variables, and everything in the files. A missing file is the error of rabbit-entities. */
function declared({ setting }: HostView): readonly Entity[] {
  return [
    ...setting(entitiesSettings, 'rabbit_entities_vhosts').map(vhost),
    ...setting(entitiesSettings, 'rabbit_entities_definitions')
      .filter(hasDefinitionsFile)
      .flatMap(readDefinitions),
  ];
}

/** The other virtual hosts of the inventory that exist or are being created. */
function candidates({ pending }: StepContext<Vars>, host: RoleHost<Vars>, live: Live): readonly string[] {
  const copy = copyName(host.vars.ha_policy_name);
  const excluded = [
    host.vars.ha_policy_vhost,
    // That of another use of this role.
    host.setting(policySettings, 'ha_policy_vhost'),
    ...host
      .setting(entitiesSettings, 'rabbit_entities_policies')
      .flatMap((each) => (each.name === copy ? each.vhost : [])),
  ];
  const isComing = (name: string) =>
    pending(host.name).some((each) => hasResource(each, entityName('virtual host', name)));
  return [...new Set(declared(host).flatMap((each) => each.vhost ?? []))].filter(
    (name) => !excluded.includes(name) && (live.vhosts?.includes(name) || isComing(name)),
  );
}

/** The virtual hosts that get a copy. Warns about those that need one, but have queues already. */
async function chosen(
  { query, warn, playHosts }: StepContext<Vars>,
  host: RoleHost<Vars>,
  live: Live,
  names: readonly string[],
): Promise<readonly string[]> {
  if (names.length === 0) return [];
  const copy = copyName(host.vars.ha_policy_name);
  // A copy that ts-play has created is restored, even if the virtual host has queues by now.
  const created = new Set(entriesIn(live, ownerOf(host)));
  const hasCopy = (name: string) =>
    created.has(entryOf({ what: 'policy', vhost: name, name: copy })) ||
    live.policies?.some((each) => each.vhost === name && each.name === copy);
  const answers = await query([host], askOccupied);
  const { used, unreplicated } = answers.get(host.name) ?? { used: names, unreplicated: names };
  const left =
    host.vars.ha_policy_other_vhosts === 'all'
      ? []
      : names.filter((name) => !hasCopy(name) && used.includes(name));
  const exposed = left.filter((name) => unreplicated.includes(name));
  if (exposed.length > 0 && playHosts.length > 1)
    warn(
      `durable queues have only one copy in the virtual hosts ${few(exposed)}. Set ha_policy_other_vhosts: all to give them the policy, or none to leave them. A queue does not answer while it is copied to new mirrors, and no policy makes a classic queue a quorum queue`,
    );
  return names.filter((name) => !left.includes(name));
}

function tasksFor(
  names: readonly string[],
  companions: readonly Policy[],
  host: RoleHost<Vars>,
  wantedOn: (vhost: string) => Compiled,
): readonly Task[] {
  if (names.length + companions.length === 0) return [];
  const name = copyName(host.vars.ha_policy_name);
  const policies = names.map((on) => entityOf(copyOf(wantedOn(on).policy, on)));
  const typed = names.filter((on) => wantedOn(on).defaultQueueType);
  const types = typed.length > 0 ? withoutFixedType(typed, host).map(quorumByDefault) : [];
  const held = askEntities(types);
  return [
    ...combinedIfMany(`policies ${name}`, policies),
    ...combinedIfMany('policies for dead letters', companions.map(entityOf)),
    ...combinedIfMany('default queue types', types),
  ].map((entity) => madeEntity(host, entity, held));
}

function entityOf({ vhost: on, name, pattern, applyTo, priority, definition }: Policy): Entity {
  return definedPolicy({ vhost: on, name, pattern, 'apply-to': applyTo, priority, definition });
}

function withoutFixedType(names: readonly string[], host: HostView): readonly string[] {
  const queues = host.setting(entitiesSettings, 'rabbit_entities_queues').map((each) => queue(each));
  const fixed = new Set([...declared(host), ...queues].map(({ fixesTypeOf }) => fixesTypeOf));
  return names.filter((name) => !fixed.has(name));
}

/** The change reads the same in check mode, where the virtual host may not exist yet. */
function quorumByDefault(name: string): Entity {
  const entity = vhost({ name, default_queue_type: 'quorum' });
  return {
    ...entity,
    title: `default queue type quorum on ${name}`,
    resources: defaultTypeResources(name, 'quorum'),
    things: () => [{ what: 'default_queue_type', vhost: name }],
    differences: (state) =>
      entity.differences(state).map(() => ({ what: 'default queue type', to: 'quorum' })),
  };
}
