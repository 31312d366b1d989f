import { sh } from '../../util/sh.ts';
import type { Task } from '../task.ts';

/** With `strict`, it takes the place of a task with `once` on the other hosts, which wait there for the task's result. */
interface OnceBarrier extends Task {
  readonly isOnceBarrier: true;
}

/** By a host's list of tasks: the awaited tasks with `once` that were left to the first host, without a barrier. */
export const omittedOnceTasks = new WeakMap<readonly Task[], readonly Task[]>();

/** Whether the other hosts depend on the task. Cleanup in `rescue` and `always` must never stop them. */
export function isAwaitedOnce({ options, blocks = [] }: Task): boolean {
  return options.once === true && !options.ignoreFailure && blocks.every(({ part }) => part === 'tasks');
}

/** The barrier for a task with `once`. It has the task's title, tags and blocks. */
export function onceBarrier({ title, options: { tags }, blocks }: Task): OnceBarrier {
  const nothing = { script: sh`:` };
  return {
    isOnceBarrier: true,
    type: 'once',
    title,
    always: false,
    say: () => '',
    options: { ...(tags && { tags }) },
    ...(blocks && { blocks }),
    claims: {},
    probe: nothing,
    assess: () => ({ state: undefined, changes: [], apply: () => nothing }),
  };
}

/** Whether the task was made by {@link onceBarrier}. */
export function isOnceBarrier(task: Task): boolean {
  return 'isOnceBarrier' in task;
}
