import { defineTask } from '../../model/define-task.ts';
import { isUnmade } from '../../model/flow/renewal.ts';
import { asHandler } from '../../model/flow/task-handler.ts';
import { flatTasks, type TaskList } from '../../model/flow/task-list.ts';
import type { Handler, Task, TaskHandler } from '../../model/task.ts';
import { validateName } from '../../tasks/support/names.ts';
import { sh } from '../../util/sh.ts';
import { sha256Of } from '../../util/sha256.ts';
import type { NonNegativeInteger } from '../../util/shapes/scalars.ts';
import type { ObjectShape } from '../../util/shapes/shape.ts';
import type { WithUndefined } from '../../util/with-undefined.ts';
import { checkShape } from '../../validation/arguments/check.ts';
import type { PrunedBlock } from './block.ts';
import { prunedBlockOf } from './block.ts';
import { requireRemovable } from './items.ts';
import { StepPruner } from './pruner.ts';
import { type Records, recordsFact } from './records.ts';

/** A list of tasks whose resources are removed when they leave the list. */
export interface Pruned {
  /** Identifies the block on each host, in all playbooks. */
  readonly name: string;
  /** Tasks whose resources can be removed. Wrap any other task in `unpruned`. */
  readonly tasks: TaskList;
  /** Also remove what existed before the block listed it. */
  readonly adopt?: boolean | undefined;
  /**
   * The most resources of each kind, such as accounts or files, that a run may remove from a host without `--confirm-removal`.
   * The keys, groups, cron jobs and units of a removed account do not count. Default `1`.
   */
  readonly maxRemoved?: NonNegativeInteger | undefined;
  /** Terminate the sessions and processes of each user that the block removes. */
  readonly force?: boolean | undefined;
  /** Handlers that a removal needs after the last task that notified them has left. Only a handler with `tasks` must be listed. */
  readonly handlers?: readonly (Handler | TaskHandler)[] | undefined;
}

const SHAPE: ObjectShape = {
  fields: {
    name: ['string'],
    tasks: ['unknown'],
    adopt: ['boolean'],
    maxRemoved: ['NonNegativeInteger'],
    force: ['boolean'],
    handlers: [{ items: ['object'] }],
  },
  required: ['name', 'tasks'],
};

const end = defineTask<{ readonly name: string; readonly list: string }, Records>({
  name: 'pruned',
  title: ({ name }) => `pruned ${name}`,
  validate: ({ name }) => validateName('pruned block', name, /^\w[\w.-]{0,99}$/),
  resources: ({ name, list }) => [{ kind: 'pruned block', id: name, state: `the list ${list}` }],
  fact: recordsFact,
  undo: () => ({}),
  diff: () => [],
  apply: () => sh`:`,
});

/**
 * Runs its tasks, and then removes the resources that it has created in earlier runs and no longer lists:
 * `pruned({ name: 'team', tasks: people.map((name) => user({ name })) })`.
 * @throws PlayError `input` for a task whose resource can't be removed
 */
export function pruned(given: WithUndefined<Pruned>): readonly Task[] {
  const { value, warnings } = checkShape(given as Pruned, SHAPE, { subject: 'pruned' });
  const { name, adopt = false, force = false, maxRemoved, handlers = [] } = value;
  const block: PrunedBlock = {
    name,
    adopt,
    force,
    maxRemoved,
    handlers: handlers.map(asHandler),
    open: (context) => new StepPruner(context),
  };
  const part = { block: Symbol('pruned'), part: 'tasks', pruned: block } as const;
  const inBlock = (task: Task): Task => ({ ...task, blocks: [part, ...(task?.blocks ?? [])] });
  const tasks = flatTasks(value.tasks);
  for (const task of tasks) if (!isUnmade(task) && prunedBlockOf(inBlock(task))) requireRemovable(task, name);
  const last = { ...end({ name, list: sha256Of(tasks.map(({ title }) => title).join(), 8) }), warnings };
  return [...tasks, last].map(inBlock);
}

/** Declares that the enclosing `pruned` block does not remove what these tasks create: `unpruned(git({ … }))`. */
export function unpruned(tasks: Task | TaskList): readonly Task[] {
  const part = { block: Symbol('unpruned'), part: 'tasks', pruned: undefined, isMark: true } as const;
  return flatTasks([tasks]).map((task) => ({ ...task, blocks: [part, ...(task.blocks ?? [])] }));
}
