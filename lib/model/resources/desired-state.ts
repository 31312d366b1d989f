import { withClaims } from './claims.ts';
import type { Pending } from './pending.ts';
import { nameOf, type Properties, type Resource } from './resource.ts';

/** A resource with only the properties that are wanted. */
export interface DesiredState extends Omit<Resource, 'state'> {
  /** `KIND ID`. */
  readonly name: string;
  readonly state: Properties;
}

/** By the claims of a task. Validation, the run and the history of a host each need its desired states. */
const cache = new WeakMap<
  object,
  { readonly resources: unknown; readonly desiredStates: readonly DesiredState[] }
>();

/** What a task wants. A program may have written it by hand, or have replaced its claims. */
export function desiredStatesOf({
  claims,
  resources = [],
}: Pick<Pending, 'claims' | 'resources'>): readonly DesiredState[] {
  const known = cache.get(claims);
  if (known?.resources === resources) return known.desiredStates;
  const desiredStates = withClaims(resources, claims).map((each) =>
    Object.assign(each, { name: nameOf(each), state: propertiesOf(each.state) }),
  );
  cache.set(claims, { resources, desiredStates });
  return desiredStates;
}

function propertiesOf(state: Resource['state']): Properties {
  if (typeof state !== 'object')
    return state === 'absent' ? { exists: false } : { exists: true, value: state };
  const given: Record<string, unknown> = {};
  for (const name in state) if (state[name] !== undefined) given[name] = state[name];
  return given;
}
