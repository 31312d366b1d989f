import type { HostView, RoleHost, StepContext, Task } from '../../lib/index.ts';
import { madeEntity } from '../domain/ownership/in-cluster.ts';
import { parking } from '../domain/rabbitmq/dead-letters/parking.ts';
import { CONFIRMED, companionName, hasConfirms } from '../domain/rabbitmq/dead-letters/strategy.ts';
import { combinedIfMany } from '../domain/rabbitmq/entities/combined.ts';
import { hasDefinitionsFile, readDefinitions } from '../domain/rabbitmq/entities/definitions.ts';
import { defaultTypeResources, entityName } from '../domain/rabbitmq/entities/entities.ts';
import { askEntities, type Entity, entityTask } from '../domain/rabbitmq/entities/entity.ts';
import { definedPolicy, parameter, policyAbsent } from '../domain/rabbitmq/entities/parameter.ts';
import { replication } from '../domain/rabbitmq/entities/replication.ts';
import { queue } from '../domain/rabbitmq/entities/topology.ts';
import { vhost } from '../domain/rabbitmq/entities/vhost.ts';
import type { Live, Policy } from '../domain/rabbitmq/node/snapshot.ts';
import { declaredKeys } from '../domain/rabbitmq/policies/copies.ts';
import { variantNames, withExemptions } from '../domain/rabbitmq/policies/exemptions.ts';
import { quorumMembers } from '../domain/rabbitmq/policies/intent.ts';
import { type Protection, protectionOf } from '../domain/rabbitmq/policies/protection.ts';
import { isForQuorum } from '../domain/rabbitmq/policies/queue-keys.ts';
import { can } from '../domain/rabbitmq/versions/capabilities.ts';
import { hasResource, resourceNames } from '../domain/resources.ts';
import { entitiesSettings } from '../domain/settings/rabbitmq/entities.ts';
import { copyName, policySettings, type Vars } from '../domain/settings/rabbitmq/policy.ts';
import { classicLimitWarning, limitsOnlyQuorumQueues } from './classic-limits.ts';
import { asMigrated, type Compiled, companionOf, compile, copyOf, withExistingLimit } from './definition.ts';
import { needsParking, noLimitPolicy } from './safeguards.ts';

/** What one virtual host gets. */
interface Plan {
  readonly name: string;
  readonly wanted: Compiled;
  readonly hasParking: boolean;
  /** The replication policy or its copy. */
  readonly policy: Policy;
  /** The policies for dead letters and for exempted queues. */
  readonly further: readonly Policy[];
}

/**
 * The tasks for all virtual hosts. Tells later roles what they manage.
 * @param main makes the tasks of `ha_policy_vhost` from its replication policy
 */
export async function inAllVhosts(
  context: StepContext<Vars>,
  host: RoleHost<Vars>,
  live: Live & { readonly version: string },
  main: (policy: Policy) => readonly Task[],
): Promise<readonly Task[]> {
  const { ha_policy_vhost: own } = host.vars;
  const before = (await context.received(replication, () => undefined)) ?? {
    main: own,
    others: [],
    managed: [],
  };
  const found = await protectionOf(context, host);
  const planFor = (name: string) => planOf(name, host, live, context.playHosts.length, found);
  const first = planFor(own);
  const others = (before.main === own ? otherVhosts(context, host, live) : []).map(planFor);
  const plans = [first, ...others];
  const members = quorumMembers(host.vars, context.playHosts.length);
  const parked = combinedIfMany(
    'parking queues',
    plans.flatMap(({ name, hasParking }) => (hasParking ? parking(name, live.version, members) : [])),
  );
  const typed = typedVhosts(others, host, found);
  const types = combinedIfMany('default queue types', typed.map(quorumByDefault));
  const held = askEntities([...parked, ...types]);
  const made = (kind: string, entities: readonly Entity[]) =>
    combinedIfMany(kind, entities).map((entity) => madeEntity(host, entity, held));
  const further = plans.flatMap((plan) => plan.further);
  // In this order, no queue is without a policy, or has a limit whose messages go nowhere.
  const tasks = [
    ...parked.map((entity) => entityTask({ entity, held: () => held }, { timeLimit: 3600 })),
    ...made('operator policies', operatorPolicies(plans, host, live, found)),
    ...made('policies for quorum queues', further.map(entityOf)),
    ...main(first.policy),
    ...made(
      `policies ${copyName(first.policy.name)}`,
      others.map(({ policy }) => entityOf(policy)),
    ),
    ...made(
      'policies absent',
      plans.flatMap((plan) => outdated(plan, host, live)),
    ),
    ...types.map((entity) => madeEntity(host, entity, held)),
  ];
  const { wanted } = first;
  if (limitsOnlyQuorumQueues(wanted) && host.vars.ha_policy_apply_to !== 'quorum_queues') {
    const quorum = [...typed, ...(wanted.defaultQueueType ? withoutFixedType([own], host) : [])];
    const untyped = plans.map(({ name }) => name).filter((name) => !quorum.includes(name));
    const warning = classicLimitWarning(untyped, wanted, host, live);
    if (warning !== undefined) context.warn(warning);
  }
  context.handOff(replication, {
    main: before.main,
    others: [...new Set([...before.others, ...others.map(({ name }) => name)])],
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

function planOf(
  name: string,
  host: RoleHost<Vars>,
  live: Live & { readonly version: string },
  brokers: number,
  found: Protection,
): Plan {
  const vars = withExistingLimit(asMigrated(host.vars, live, name), live, name);
  const hasParking = needsParking(name, live.version, found, host);
  const wanted = compile(vars, brokers, live.version, hasParking);
  const whole = name === vars.ha_policy_vhost ? wanted.policy : copyOf(wanted.policy, name);
  const all = withExemptions(whole, wanted.added, found.queues);
  const companions =
    wanted.kind === 'mirrors' && hasConfirms(vars, live.version)
      ? withExemptions(companionOf(wanted.policy, name), CONFIRMED, found.queues)
      : [];
  return {
    name,
    wanted,
    hasParking,
    policy: all.at(-1) ?? whole,
    further: [...all.slice(0, -1), ...companions],
  };
}

function operatorPolicies(
  plans: readonly Plan[],
  host: RoleHost<Vars>,
  { version, policies }: Live & { readonly version: string },
  { queues }: Protection,
): readonly Entity[] {
  if (!can(version, 'noDeliveryLimit')) return [];
  const foreign = [
    ...declared(host).flatMap(({ policy }) => policy ?? []),
    ...(policies ?? []).map((each) => ({ ...each, apply_to: each.applyTo })),
  ].filter((each) => isForQuorum(each, version) && declaredKeys(host, each) === undefined);
  return plans.map(({ name: on, wanted, hasParking }) => {
    const { name, pattern, applyTo, priority, definition } = noLimitPolicy(
      wanted.policy,
      on,
      hasParking,
      foreign,
      queues,
    );
    const value = { pattern, 'apply-to': applyTo, priority, definition };
    return {
      ...parameter({ vhost: on, component: 'operator_policy', name, value }),
      title: `operator policy ${name} on ${on}`,
    };
  });
}

/** The policies of an earlier run that no queue needs any more. */
function outdated({ name: on, policy, further }: Plan, host: RoleHost<Vars>, live: Live): readonly Entity[] {
  const companion = companionName(host.vars.ha_policy_name);
  // A migration leaves it, and the next run must change nothing.
  const stays = hasConfirms(host.vars, live.version ?? '') && live.migrated?.includes(on);
  const names = [...(stays ? [] : [companion]), ...variantNames(policy.name)];
  const kept = [...further, ...host.setting(entitiesSettings, 'rabbit_entities_policies')];
  return (live.policies ?? [])
    .filter((each) => each.vhost === on && names.includes(each.name))
    .filter(({ name }) => !kept.some((each) => each.vhost === on && each.name === name))
    .map(policyAbsent);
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

const declaredVhosts = (host: HostView): readonly string[] =>
  declared(host).flatMap((each) => each.vhost ?? []);

/** The other virtual hosts that exist or are being created. */
function otherVhosts({ pending }: StepContext<Vars>, host: RoleHost<Vars>, live: Live): readonly string[] {
  const copy = copyName(host.vars.ha_policy_name);
  const excluded = [
    host.vars.ha_policy_vhost,
    // That of another use of this role.
    host.setting(policySettings, 'ha_policy_vhost'),
    ...host.setting(entitiesSettings, 'rabbit_entities_vhosts_absent'),
    ...host
      .setting(entitiesSettings, 'rabbit_entities_policies')
      .flatMap((each) => (each.name === copy ? each.vhost : [])),
  ];
  const isComing = (name: string) =>
    pending(host.name).some((each) => hasResource(each, entityName('virtual host', name)));
  const listed = declaredVhosts(host).filter((name) => live.vhosts?.includes(name) || isComing(name));
  return [...new Set([...listed, ...(live.vhosts ?? []).toSorted()])].filter(
    (name) => !excluded.includes(name),
  );
}

function entityOf({ vhost: on, name, pattern, applyTo, priority, definition }: Policy): Entity {
  return definedPolicy({ vhost: on, name, pattern, 'apply-to': applyTo, priority, definition });
}

/** The virtual hosts whose default type becomes quorum. One that the inventory does not know keeps its type while it is in use. */
function typedVhosts(plans: readonly Plan[], host: HostView, { used }: Protection): readonly string[] {
  const listed = declaredVhosts(host);
  const names = plans
    .filter(({ name, wanted }) => wanted.defaultQueueType && (listed.includes(name) || !used.includes(name)))
    .map(({ name }) => name);
  return names.length === 0 ? [] : withoutFixedType(names, host);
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
