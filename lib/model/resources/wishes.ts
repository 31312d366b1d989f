import { withClaims } from './claims.ts';
import type { Pending } from './pending.ts';
import { nameOf, type Properties, type Resource } from './resource.ts';

/** A resource with only the properties that are wanted. */
export interface Wish extends Omit<Resource, 'state'> {
  /** `KIND ID`. */
  readonly name: string;
  readonly state: Properties;
}

/** What a task wants. A program may have written it by hand, or have replaced its claims. */
export function wishesOf({ claims, resources = [] }: Pick<Pending, 'claims' | 'resources'>): readonly Wish[] {
  return withClaims(resources, claims).map((each) => ({
    ...each,
    name: nameOf(each),
    state: propertiesOf(each.state),
  }));
}

function propertiesOf(state: Resource['state']): Properties {
  if (typeof state !== 'object')
    return state === 'absent' ? { exists: false } : { exists: true, value: state };
  const given: Record<string, unknown> = {};
  for (const name in state) if (state[name] !== undefined) given[name] = state[name];
  return given;
}
