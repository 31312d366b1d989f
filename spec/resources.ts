import type { Pending, Resource } from '../lib/index.ts';
import { resource, resourceName, written } from '../roles/domain/resources.ts';

/** The desired states of a task by the names of its resources, without the properties that it leaves open. */
export function statesOf({
  resources = [],
}: Pick<Pending, 'resources'> = {}): Record<string, Resource['state']> {
  return JSON.parse(
    JSON.stringify(Object.fromEntries(resources.map((each) => [resourceName(each), each.state]))),
  );
}

/** Resources from their names and states. The state of a file is `absent`, `directory` or its content. */
export function resourcesOf(states: Readonly<Record<string, string>>): readonly Resource[] {
  return Object.entries(states).map(([name, state]) => {
    const { kind, id } = resource(name, state);
    if (kind !== 'file' || state === 'absent') return { kind, id, state };
    return state === 'directory'
      ? { kind, id, state: { exists: true, type: state } }
      : written('file', id, state);
  });
}
