import { block } from '../../model/flow/block.ts';
import type { Confirmation, ConfirmedPart, Login } from '../../model/flow/confirmation.ts';
import { isUnmade } from '../../model/flow/renewal.ts';
import { flatTasks, type TaskList } from '../../model/flow/task-list.ts';
import { notified } from '../../model/handler.ts';
import { isReadOnly, rejectionByConfirmed } from '../../model/resources/reversible.ts';
import type { Task } from '../../model/task.ts';
import { isTemplatedTask } from '../../model/templated-task.ts';
import { callerPlace } from '../../util/caller.ts';
import { inputError } from '../../util/errors.ts';
import { checkShape } from '../../validation/arguments/check.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { flushHandlers } from './flush-handlers.ts';

/** Tasks that may lock the operator out. */
export interface Confirmed {
  /** Tasks that the host can roll back. */
  readonly tasks: TaskList;
  /** Seconds from the first change until the host reverts, from 5 to 3600. Default 60. */
  readonly within?: number | undefined;
  /** The login that must work afterwards, if the tasks change it: `{ user, address, port, privateKeyFile, password, becomePassword }`. */
  readonly login?: Login | undefined;
}

/**
 * Runs a group of tasks, which the host rolls back by itself if ts-play can no longer log in. A new login with become
 * must succeed in time. It returns a list: `...confirmed({ within: 60, tasks: [ … ] })`.
 * @throws PlayError `input` for a task that can't be reverted
 */
export function confirmed(written: Confirmed): readonly Task[] {
  const { value: given, warnings } = checkShape(written, SHAPES.Confirmed, { subject: 'confirmed' });
  const fault = faultOf(given);
  if (fault) throw inputError(fault[0], { where: callerPlace(confirmed), next: fault[1] });
  return withConfirmation(
    flatTasks(given.tasks),
    { within: given.within ?? 60, login: given.login },
    warnings,
  );
}

/** {@link confirmed} without its validation. */
export function withConfirmation(
  tasks: readonly Task[],
  of: Confirmation,
  warnings: readonly string[] = [],
): readonly Task[] {
  const as = (part: ConfirmedPart['part'], task: Task): Task => ({ ...task, confirmed: { of, part } });
  const flush = flushHandlers();
  const decide: Task = {
    ...flush,
    type: 'confirm',
    title: 'confirm with a new login',
    flushesHandlers: false,
    warnings,
  };
  return block({
    tasks: [...tasks.map((task) => as('task', task)), as('flush', flush)],
    always: [as('decide', decide)],
  });
}

function faultOf({ tasks, within = 60 }: Confirmed): readonly [what: string, next: string] | undefined {
  if (!Array.isArray(tasks) || flatTasks(tasks).some((task) => typeof task?.assess !== 'function'))
    return ['confirmed needs a list of tasks', 'write ...confirmed({ within: 60, tasks: [ … ] })'];
  if (!Number.isInteger(within) || within < 5 || within > 3600)
    return [`within must be from 5 to 3600 seconds, not ${JSON.stringify(within)}`, 'write within: 60'];
  return flatTasks(tasks).map(faultOfTask).find(Boolean);
}

function faultOfTask(task: Task): readonly [what: string, next: string] | undefined {
  const { title, options } = task;
  if (task.confirmed) return ["confirmed can't contain another confirmed", 'use one for all of these tasks'];
  // A task that waits for its secret is judged when its change comes.
  if (!isUnmade(task) && isReadOnly(task)) return rejectionByConfirmed(task);
  const option = (['on', 'as'] as const).find((name) => options[name] !== undefined);
  if (option)
    return [
      `"${title}" has the option ${option}, so confirmed can't revert it`,
      'move it outside confirmed()',
    ];
  if (notified(task).some(({ oneAtATime }) => oneAtATime !== undefined))
    return [
      `"${title}" notifies a handler with oneAtATime, but hosts revert without waiting for each other`,
      'remove oneAtATime, and give the play serial: 1',
    ];
  return isUnmade(task) || isTemplatedTask(task) ? undefined : rejectionByConfirmed(task);
}
