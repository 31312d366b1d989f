import { sha256Of } from '../../util/sha256.ts';
import { idleTask } from '../idle-task.ts';
import type { Task } from '../task.ts';
import { isSharedOnce } from './with-result.ts';

/** It replaces a task with `once` on all hosts but the first, which wait there for the task's result. */
export interface OnceBarrier extends Task {
  readonly replaces: Task;
}

/** The barrier for a task with `once`. It has the task's title, tags and blocks. */
export function onceBarrier(task: Task): OnceBarrier {
  const { title, options, blocks, continuation } = task;
  return {
    ...idleTask('once', title, { ...(options.tags && { tags: options.tags }) }),
    replaces: task,
    say: () => '',
    ...(blocks && { blocks }),
    ...(continuation && isSharedOnce(task) && { continuation }),
  };
}

/** Whether the task was made by {@link onceBarrier}. */
export function isOnceBarrier(task: Task): task is OnceBarrier {
  return 'replaces' in task;
}

/** The task that a barrier replaces, or the task itself. */
export function behindBarrier(task: Task): Task {
  return isOnceBarrier(task) ? task.replaces : task;
}

/** The role under which the option `finished` counts a single task with `once`. @param task its title in events */
export function onceRole(role: string, step: string | undefined, task: string): string {
  return sha256Of([role, step, task].join('\n'), 16);
}
