import type { Pending } from './pending.ts';
import { nameOf, type Properties, type Resource } from './resource.ts';

/** A resource with only the properties that are wanted. */
export interface DesiredState extends Omit<Resource, 'state'> {
  /** `KIND ID`. */
  readonly name: string;
  readonly state: Properties;
}

/** Validation, the run and the history of a host each need the desired states of a task. */
const cache = new WeakMap<readonly Resource[], readonly DesiredState[]>();

/** What a task wants. */
export function desiredStatesOf({ resources }: Pick<Pending, 'resources'>): readonly DesiredState[] {
  if (resources === undefined) return [];
  return cache.getOrInsertComputed(resources, () =>
    resources.map((each) => ({ ...each, name: nameOf(each), state: propertiesOf(each.state) })),
  );
}

function propertiesOf(state: Resource['state']): Properties {
  if (typeof state !== 'object')
    return state === 'absent' ? { exists: false } : { exists: true, value: state };
  const given: Record<string, unknown> = {};
  for (const name in state) if (state[name] !== undefined) given[name] = state[name];
  return given;
}
