// What task types and the order of a list need to know of `pruned`.

import type { Task } from '../task.ts';
import { hasTrait } from '../type-traits.ts';
import { isRescue } from './block.ts';

/** The keys of a task's `removal` and `builtInRemoval`. Another copy of the library finds them too. */
export const REMOVAL = Symbol.for('ts-play.removal.1');
export const BUILT_IN_REMOVAL = Symbol.for('ts-play.built-in-removal.1');

/** The innermost `pruned` block that contains the task; undefined within `unpruned`. */
export function innermostPruned({ blocks = [] }: Task): unknown {
  return Reflect.get(blocks.findLast((part) => 'pruned' in part) ?? {}, 'pruned');
}

/** Moves the end of each block behind the last `withResult`, whose follow-up tasks may take over a resource. */
export function withLateRemovals(tasks: readonly Task[]): readonly Task[] {
  const last = tasks.findLastIndex((task) => task.continuation);
  const ends = tasks.filter(
    (task, at) => at < last && hasTrait(task, 'endsPrunedBlock') && !task.confirmed && !isRescue(task),
  );
  const moved = ends.map((task) => ({ ...task, blocks: task.blocks?.slice(-1) ?? [] }));
  return [...tasks.filter((task) => !ends.includes(task)), ...moved];
}

/** Gives the end of a block the tags of its first task, if that is needed to select a block whose tasks are all selected. */
export function withSelectedEnds(
  tasks: readonly Task[],
  isSelected: (task: Task) => boolean,
): readonly Task[] {
  return tasks.map((end) => {
    if (!end.blocks || !hasTrait(end, 'endsPrunedBlock') || isSelected(end)) return end;
    const own = tasks.filter(
      (task) => task !== end && innermostPruned(task) === innermostPruned(end) && !isOnRequest(task),
    );
    const tags = own.every(isSelected) && own[0]?.options.tags;
    return tags ? { ...end, options: { ...end.options, tags } } : end;
  });
}

/** Whether a run omits the task unless it names one of its tags. */
export function isOnRequest({ options }: Task): boolean {
  return options.tags?.includes('never') === true;
}
