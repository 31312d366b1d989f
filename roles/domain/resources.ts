// Writes and reads the resources of tasks. The name of a resource is its kind, a space and its id.
import type { Pending, Resource } from '../../lib/index.ts';
import { memoize } from './memoize.ts';

type Owner = Pick<Pending, 'resources'>;

/** @param name as in `rabbitmq plugin rabbitmq_shovel` @param state the desired state, or `absent` */
export function resource(name: string, state: string): Resource {
  const space = name.indexOf(' ');
  return { kind: name.slice(0, space), id: name.slice(space + 1), state };
}

/** The resource of a task that writes a whole file or directory. @param content identifies what it writes, and is no secret */
export function written(type: 'file' | 'directory', path: string, content: string): Resource<'file'> {
  return { kind: 'file', id: path, state: { exists: true, type, content } };
}

export function resourceName({ kind, id }: Resource): string {
  return `${kind} ${id}`;
}

/** The names of the resources of a task or an entity. @param state only those with this desired state */
export function resourceNames({ resources = [] }: Owner, state?: string): readonly string[] {
  return resources.filter((each) => state === undefined || each.state === state).map(resourceName);
}

const nameSet = memoize((resources: readonly Resource[]) => new Set(resources.map(resourceName)));

/** Whether a task or an entity has the resource. */
export function hasResource({ resources }: Owner, name: string): boolean {
  return resources !== undefined && nameSet(resources).has(name);
}
