import { withClaims } from './claims.ts';
import type { Pending } from './pending.ts';
import { nameOf, type Properties, type Resource } from './resource.ts';

/** A resource with only the properties that are wanted. */
export interface Wish extends Omit<Resource, 'state'> {
  /** `KIND ID`. */
  readonly name: string;
  readonly state: Properties;
}

/** By the claims of a task. Validation, the run and the history of a host each need its wishes. */
const cache = new WeakMap<object, { readonly resources: unknown; readonly wishes: readonly Wish[] }>();

/** What a task wants. A program may have written it by hand, or have replaced its claims. */
export function wishesOf({ claims, resources = [] }: Pick<Pending, 'claims' | 'resources'>): readonly Wish[] {
  const known = cache.get(claims);
  if (known?.resources === resources) return known.wishes;
  const wishes = withClaims(resources, claims).map((each) =>
    Object.assign(each, { name: nameOf(each), state: propertiesOf(each.state) }),
  );
  cache.set(claims, { resources, wishes });
  return wishes;
}

function propertiesOf(state: Resource['state']): Properties {
  if (typeof state !== 'object')
    return state === 'absent' ? { exists: false } : { exists: true, value: state };
  const given: Record<string, unknown> = {};
  for (const name in state) if (state[name] !== undefined) given[name] = state[name];
  return given;
}
