import { keysOf } from '../keys.ts';
import { checkKeys } from '../slips/unknown-keys.ts';
import type { BlockPart, Task } from '../task.ts';
import { removeGuards } from './guards.ts';
import { flatTasks, type TaskList } from './task-list.ts';

/** Tasks, and what to do if one of them fails. As in Ansible. */
export interface Block<T = readonly Task[]> {
  readonly tasks: T;
  /**
   * Run if one of the `tasks` fails. If they succeed, the host continues after the block, and the failure counts as
   * `rescued`. They may want a different state than other tasks, to restore what was there before.
   */
  readonly rescue?: T;
  /** Run at the end of the block, also after a failure. */
  readonly always?: T;
}

const KEYS = keysOf<Block>({ tasks: true, rescue: true, always: true });

/**
 * Groups tasks for error handling, like Ansible's `block` with `rescue` and `always`. Its result is a list of tasks,
 * which is inserted with `...`: `[...block({ tasks: [ … ], rescue: [ … ], always: [ … ] }), file({ … })]`. Blocks can
 * contain blocks.
 *
 * If the connection to the host is lost in a block, only the tasks of `rescue` and `always` that run on another host
 * (`on`) still run, and the host is unreachable in any case.
 */
export function block(given: Block<TaskList>): readonly Task[] {
  const warnings = checkKeys(given, { keys: KEYS, subject: 'a block' });
  const { tasks, rescue = [], always = [] } = given;
  removeGuards(flatTasks(rescue));
  const id = Symbol('block');
  const inPart = (part: BlockPart['part'], list: TaskList) =>
    flatTasks(list).map(
      (task): Task => ({
        ...task,
        warnings: [...warnings, ...(task.warnings ?? [])],
        blocks: [{ block: id, part }, ...(task.blocks ?? [])],
      }),
    );
  return [...inPart('tasks', tasks), ...inPart('rescue', rescue), ...inPart('always', always)];
}

/** Whether the task runs only if another one fails. */
export function isRescue({ blocks = [] }: Task): boolean {
  return blocks.some(({ part }) => part === 'rescue');
}
