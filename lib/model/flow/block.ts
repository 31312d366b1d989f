import { OPTION_SHAPES } from '../../util/shapes/option-shapes.ts';
import { type ObjectShape, pickFields } from '../../util/shapes/shape.ts';
import type { WithUndefined } from '../../util/with-undefined.ts';
import { checkShape } from '../../validation/arguments/check.ts';
import { oddTexts, oddTextsOf } from '../../validation/mistakes/odd-texts.ts';
import { checkEnvironment, type Environment } from '../environment.ts';
import type { BlockPart, Task } from '../task.ts';
import { removeGuards } from './guards.ts';
import { flatTasks, type TaskList } from './task-list.ts';

/** Tasks, and what to do if one of them fails. As in Ansible. */
export interface Block<T = readonly Task[]> {
  /** Run in order, until one fails. */
  readonly tasks: T;
  /**
   * Run if one of the `tasks` fails. If they succeed, the host continues after the block, and the failure counts as
   * `rescued`. They may want a different state than other tasks, to restore what was there before.
   */
  readonly rescue?: T;
  /** Run at the end of the block, also after a failure. */
  readonly always?: T;
  /** Tags that are added to all tasks of the block. */
  readonly tags?: readonly string[];
  /** Environment variables for all tasks of the block. */
  readonly env?: Environment | undefined;
  /** The `become` option of the block's tasks that set none. Default: the setting of the play. */
  readonly become?: boolean;
}

const SHAPE: ObjectShape = {
  fields: {
    tasks: ['unknown'],
    rescue: ['unknown'],
    always: ['unknown'],
    ...pickFields(OPTION_SHAPES.TaskOptions, 'tags', 'env', 'become'),
  },
};

/**
 * Groups tasks for error handling, like Ansible's `block` with `rescue` and `always`. It returns a list: `...block({
 * tasks: [ … ], rescue: [ … ] })`.
 *
 * If the connection to the host is lost in a block, only the tasks of `rescue` and `always` that run on another host
 * (`on`) still run, and the host is unreachable in any case.
 */
export function block(given: WithUndefined<Block<TaskList>>): readonly Task[] {
  const context = { subject: 'a block' };
  const { value, warnings } = checkShape(given as Block<TaskList>, SHAPE, context);
  const { tasks, rescue = [], always = [], tags, env, become } = value;
  const inherited = {
    ...(env && { env: checkEnvironment(env, context) }),
    ...(become !== undefined && { become }),
  };
  const odd = oddTexts([env]);
  removeGuards(flatTasks(rescue));
  const id = Symbol('block');
  const inPart = (part: BlockPart['part'], list: TaskList) =>
    flatTasks(list).map(
      (task): Task => ({
        ...task,
        warnings: [...warnings, ...(task.warnings ?? [])],
        ...(tags && { options: { ...task.options, tags: [...tags, ...(task.options.tags ?? [])] } }),
        ...(odd && { odd: { ...odd, texts: [...odd.texts, ...(oddTextsOf(task)?.texts ?? [])] } }),
        blocks: [
          { block: id, part, ...(Object.keys(inherited).length > 0 && { inherited }) },
          ...(task.blocks ?? []),
        ],
      }),
    );
  return [...inPart('tasks', tasks), ...inPart('rescue', rescue), ...inPart('always', always)];
}

/** Whether the task runs only if another one fails. */
export function isRescue({ blocks = [] }: Task): boolean {
  return blocks.some(({ part }) => part === 'rescue');
}
