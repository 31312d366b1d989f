import type { Change } from '../../../../lib/index.ts';
import { memoize } from '../../memoize.ts';
import { resourceName } from '../../resources.ts';
import type { MetadataEdit } from './edits.ts';
import type { Entities } from './entities.ts';
import { type Entity, lookupsOf } from './entity.ts';

/** Several entities as one: they are compared one by one, and those that differ are changed together. */
export function combined(title: string, entities: readonly Entity[]): Entity {
  const differing = memoize((state: Entities) =>
    entities.flatMap((entity) => {
      const changes = entity.differences(state);
      return changes.length === 0 ? [] : [{ entity, changes }];
    }),
  );
  const refusals = memoize((state: Entities) => entities.flatMap(({ refusal }) => refusal?.(state) ?? []));
  return {
    title,
    resources: [
      ...new Map(
        entities.flatMap(({ resources }) => resources.map((each) => [resourceName(each), each] as const)),
      ).values(),
    ],
    lookups: lookupsOf(entities),
    things: () => entities.flatMap(({ things: items }) => items?.() ?? []),
    refusal: (state) => refusals(state).join('\n') || undefined,
    kept: (state) => entities.flatMap(({ kept }) => kept?.(state) ?? []),
    differences: (state) => differing(state).flatMap(({ entity, changes }) => changes.map(of(entity))),
    edits: (state) =>
      together(differing(state).flatMap(({ entity, changes }) => entity.edits(state, changes))),
  };
}

/** Up to this number, each entity of a kind has its own task. */
const MAX_SINGLE = 10;

/**
 * Entities of one kind: few as they are, many as one, because each task that changes something takes a round trip.
 * @param kind in the plural, as in `queues`
 */
export function combinedIfMany(kind: string, entities: readonly Entity[]): readonly Entity[] {
  if (entities.length <= MAX_SINGLE) return entities;
  const byKind = combinedByKind(entities);
  byKind[kind] ??= combined(`${entities.length} ${kind}`, entities);
  return [byKind[kind]];
}

const combinedByKind = memoize<readonly Entity[], Record<string, Entity>>(() => ({}));

/** Merges all imports into one. The broker imports the parts in the right order. */
function together(edits: readonly MetadataEdit[]): readonly MetadataEdit[] {
  const imports = edits.flatMap((edit) => (edit.do === 'import' ? [edit.definitions] : []));
  const keys = [...new Set(imports.flatMap((each) => Object.keys(each)))];
  const definitions = Object.fromEntries(
    keys.map((key) => [key, imports.flatMap((each) => each[key] ?? [])]),
  );
  const rest = edits.filter((edit) => edit.do !== 'import');
  return keys.length === 0 ? rest : [{ do: 'import', definitions }, ...rest];
}

function of({ title }: Entity): (change: Change) => Change {
  return ({ what, ...rest }) => ({
    ...rest,
    what: title.endsWith(what) || title.startsWith(what) ? title : `${title}: ${what}`,
  });
}
