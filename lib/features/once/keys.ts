import { behindBarrier, isOnceBarrier } from '../../model/flow/once.ts';
import type { Task } from '../../model/task.ts';
import { counted } from '../../util/counted.ts';
import { sha256Of } from '../../util/sha256.ts';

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

/** Whether the other hosts depend on the task's success. Cleanup in `rescue` and `always` must never stop them. */
export function isRequiredOnce({ options, blocks = [] }: Task): boolean {
  return !options.ignoreFailure && blocks.every(({ part }) => part === 'tasks');
}
