import { desiredStatesOf } from '../../model/resources/desired-state.ts';
import { parentsOf } from '../../model/resources/resource.ts';
import type { Task } from '../../model/task.ts';
import { hashName, knownItemsOf } from './items.ts';

interface Use {
  readonly task: Task;
  /** `manages`, `needs` or `removes`. */
  readonly how: string;
  /** The names of the task's own item. */
  readonly names: readonly string[];
}

/** By the hash of a resource's name, the tasks that concern it. A task needs the directories above its file, and a file that it edits. */
export function usesOf(tasks: readonly Task[]): ReadonlyMap<string, readonly Use[]> {
  const uses = tasks
    .filter(({ options }) => options.on === undefined)
    .flatMap((task) => {
      const items = knownItemsOf(task);
      const desiredStates = desiredStatesOf(task);
      const paths = [
        ...desiredStates.flatMap(({ kind, id, state }) =>
          kind === 'file' && state['exists'] !== false ? id : [],
        ),
        ...(items ?? []).flatMap(({ type, want }) => (type === 'path' ? String(want['path']) : [])),
      ];
      return [
        ...(items ?? []).flatMap(({ names }) => names.map((name) => ({ name, names, how: 'manages' }))),
        ...desiredStates.map(({ name, state }) => ({
          name: hashName(name),
          names: [],
          how: state['exists'] === false ? 'removes' : 'needs',
        })),
        ...paths
          .flatMap(parentsOf)
          .map((path) => ({ name: hashName(`file ${path}`), names: [], how: 'needs' })),
        // A unit that is still listed keeps the properties that its task no longer sets.
        ...desiredStates.flatMap(({ kind, name, state }) =>
          (kind === 'service' && state['running'] !== false ? ['running', 'enabled'] : []).map((what) => ({
            name: hashName(`${name} ${what}`),
            names: [],
            how: 'needs',
          })),
        ),
      ].map((use) => ({ ...use, task }));
    });
  return Map.groupBy(uses, ({ name }) => name);
}
