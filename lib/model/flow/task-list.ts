import type { Fact } from '../fact.ts';
import type { Task } from '../task.ts';

/** Tasks as they are written: lists may be nested, and `false`, `0` and `''` stand for no task, as in `[isNew && file({ … })]`. */
export type TaskList = readonly (Task | false | 0 | '' | TaskList)[];

/** The result of `condition && [ … ]`. */
export type OptionalTasks = TaskList | false | 0 | '';

/** What the function of a host's tasks can read. */
export interface HostQuery {
  /**
   * Reads a fact from this host, before the first task of the step. All steps share round trips for it, and so do the facts in
   * one `Promise.all`. If it can't be read, the host fails.
   */
  query<T>(fact: Fact<T>): Promise<T>;
}

/** Returns the tasks of one host. It may be `async`, and await `host.query(fact)`. */
export type TaskFunction<H, Tasks = TaskList> = (host: H & HostQuery) => Tasks | Promise<Tasks>;

/** Whether an item is the result of `condition && task` for a false condition. `undefined` may be a missing `return`. */
export function isNoTask(item: unknown): boolean {
  return item === false || item === 0 || item === '';
}

/** The tasks of a list, in order. */
export function flatTasks(list: OptionalTasks): readonly Task[] {
  const items: readonly unknown[] = [list];
  return items.flat(Number.POSITIVE_INFINITY as 1).filter((item) => !isNoTask(item)) as Task[];
}
