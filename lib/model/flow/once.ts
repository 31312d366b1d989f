import { counted } from '../../util/counted.ts';
import { sha256Of } from '../../util/sha256.ts';
import { idleTask } from '../idle-task.ts';
import type { Task } from '../task.ts';
import { isSharedOnce } from './with-result.ts';

/** It replaces a task with `once` on all hosts but the first, which wait there for the task's result. */
export interface OnceBarrier extends Task {
  readonly replaces: Task;
}

/** Whether the other hosts depend on the task's success. Cleanup in `rescue` and `always` must never stop them. */
export function isRequiredOnce({ options, blocks = [] }: Task): boolean {
  return !options.ignoreFailure && blocks.every(({ part }) => part === 'tasks');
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

/**
 * Gives a task with `once` and its barriers the same key on every host. A task is identified by the code that has created it, and
 * by its position if that code has created several. The keys are hashes, because executors store them.
 */
export class OnceKeys {
  readonly #step: string;
  readonly #counts = new Map<string, number>();
  readonly #keys = new Map<Task, string[][]>();

  constructor(step: string) {
    this.#step = step;
  }

  /** Adds one host's task list, or the follow-up tasks of a `withResult`. */
  add(tasks: readonly Task[]): void {
    const all = tasks.filter((task) => task.options.once || isOnceBarrier(task));
    const sites = all.map((task) => behindBarrier(task).callSite);
    for (const [at, task] of all.entries()) {
      // The positions in two loops of different lengths are not comparable.
      const site = `${sites[at]}\n${sites.filter((each) => each === sites[at]).length}`;
      const keys = [site, task.title].map((name) => this.#hash(name));
      this.#keys.set(task, [...(this.#keys.get(task) ?? []), keys]);
    }
  }

  /**
   * The key for the task's next turn, followed by its key in 0.2.2. That is in stored Temporal histories, and joins the tasks of
   * playbooks that repeat a task for different hosts. Undefined for a task without `once`.
   */
  next(task: Task): readonly string[] | undefined {
    return this.#keys.get(task)?.shift();
  }

  #hash(name: string): string {
    return sha256Of([this.#step, counted(this.#counts, name), name].join(), 12);
  }
}
