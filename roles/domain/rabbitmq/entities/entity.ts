import {
  type Change,
  defineFact,
  defineTask,
  type Fact,
  type Pending,
  type Resource,
  type Secret,
  type Task,
  type TaskOptions,
} from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import { writer } from '../erlang/writer.ts';
import type { ManagedItem, MetadataEdit, Removed } from './edits.ts';
import {
  type Entities,
  type EntityQuery,
  type Policy,
  type Queue,
  type ReportedEntities,
  readEntities,
} from './entities.ts';

export interface WantedUser {
  readonly name: string;
  readonly password?: Secret | undefined;
  /** From a definitions file, instead of a password. */
  readonly hash?: { readonly value: string; readonly algorithm: string } | undefined;
  readonly tags?: readonly string[] | undefined;
  readonly limits?: Readonly<Record<string, number>> | undefined;
}

/** One entity that should exist in the cluster, or should not. Pure functions: they get the state and return edits. */
export interface Entity {
  /** As in `virtual host orders`. */
  readonly title: string;
  readonly resources: readonly Resource[];
  /** Entities that the fact has to look up by name. */
  readonly lookups?: Partial<EntityQuery>;
  /** Its name, if it is a virtual host. */
  readonly vhost?: string;
  /** The virtual host whose default queue type must not be chosen for it: it sets one, or it is a durable classic queue. */
  readonly fixesTypeOf?: string | undefined;
  /** Its properties, if it is a user. */
  user?(): WantedUser;
  /** Its properties, if it is a policy. */
  readonly policy?: Omit<Policy, 'applyTo'> & { readonly apply_to: string };
  /** Its properties, if it is a queue. */
  readonly queue?: Pick<Queue, 'vhost' | 'name' | 'arguments'> & { readonly type?: string | undefined };
  /** What it wants to exist, for the record of what ts-play made. */
  things?(): readonly ManagedItem[];
  /** `pending` as in a task type: the earlier tasks that would change something, in check mode. */
  differences(state: Entities, pending?: readonly Pending[]): readonly Change[];
  /** The edits for exactly these changes. */
  edits(state: Entities, changes: readonly Change[]): readonly MetadataEdit[];
  /** Why the wanted state is impossible in the current state. */
  refusal?(state: Entities): string | undefined;
  /** Parts that are not changed because that would do harm, each with the reason and what to do. */
  kept?(state: Entities): readonly string[];
}

interface EntityWant {
  readonly entity: Entity;
  /**
   * The state of the cluster: one fact for all entities of a run. Behind a function, because its Erlang has the word `undefined`,
   * for which the engine would repeat the step in search of an unset variable.
   */
  readonly held: () => Fact<Entities>;
}

/** The task for one entity. */
export function entityTask(
  { entity: { things: _, user: __, policy: ___, queue: ____, ...entity }, held }: EntityWant,
  options?: TaskOptions,
): Task {
  return task({ entity, held }, options);
}

const task = defineTask<EntityWant, Entities>({
  name: 'rabbit-entity',
  title: ({ entity }) => entity.title,
  resources: ({ entity }) => entity.resources,
  fact: ({ held }) => held(),
  diff(state, { entity }, pending) {
    const refused = entity.refusal?.(state);
    if (refused !== undefined) throw new Error(refused);
    return entity.differences(state, pending);
  },
  apply: ({ entity }, changes, state) => writer.edit(entity.edits(state, changes)),
});

/** Reads the state of the cluster, with everything that these entities look up. */
export function askEntities(entities: readonly Pick<Entity, 'lookups'>[]): Fact<Entities> {
  const fact = readEntities.certain(lookupsOf(entities));
  return defineFact({ ...fact, parse: (reply) => ofRunning(fact.parse(reply)) });
}

/** The entities that the fact has to look up by name. */
export function lookupsOf(entities: readonly Pick<Entity, 'lookups'>[]): EntityQuery {
  return {
    queues: entities.flatMap(({ lookups }) => lookups?.queues ?? []),
    exchanges: entities.flatMap(({ lookups }) => lookups?.exchanges ?? []),
    bindings: entities.flatMap(({ lookups }) => lookups?.bindings ?? []),
    defaultTypes: entities.flatMap(({ lookups }) => lookups?.defaultTypes ?? []),
  };
}

/** @throws Error when no broker answers */
function ofRunning(state: ReportedEntities | undefined): Entities {
  if (state?.running !== true || state.vhosts === null || state.users === null) {
    throw new Error('the broker is not running');
  }
  return state as Entities;
}

/** Whether one of these entities exists and would be removed. */
export function removesAny(entities: readonly Entity[], state: Entities): boolean {
  return entities.some((entity) =>
    entity.differences(state).some(({ from, to }) => from === 'present' && to === 'absent'),
  );
}

/** An entity that should not exist. */
export function absent(
  title: string,
  name: string,
  exists: (state: Entities) => boolean,
  removed: Removed,
  lookups: Partial<EntityQuery> = {},
): Entity {
  const kind = /^(?:virtual host|global parameter|topic permissions|\w+)/.exec(title)?.[0] ?? title;
  return {
    title: `${title} absent`,
    resources: [resource(name, 'absent')],
    lookups,
    differences: (state) => (exists(state) ? [{ what: kind, from: 'present', to: 'absent' }] : []),
    edits: () => [{ do: 'remove', ...removed }],
  };
}

/** Changes nothing, and only warns. */
export function leftOut(title: string, kept: NonNullable<Entity['kept']>): Entity {
  return { title, resources: [], kept, differences: () => [], edits: () => [] };
}
