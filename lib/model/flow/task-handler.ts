// A handler with tasks is an ordinary handler that also carries its tasks. Its script fails, so that nothing which has only the
// stored script can take the procedure for done.

import { inspect } from 'node:util';
import { currentStack } from '../../util/caller.ts';
import { inputError } from '../../util/errors.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import { sh } from '../../util/sh.ts';
import { sha256Of } from '../../util/sha256.ts';
import { ownPlace } from '../../util/stack.ts';
import { MISTAKE } from '../../validation/mistakes/unknown-keys.ts';
import { argumentsOf } from '../arguments-of.ts';
import type { Handler, Task, TaskHandler } from '../task.ts';
import { hasTrait } from '../type-traits.ts';
import { isUnmade } from './renewal.ts';
import { flatTasks } from './task-list.ts';

/** A registered symbol, so that another copy of the library finds the tasks too. */
const HANDLER_TASKS = Symbol.for('ts-play.handler-tasks.1');
/** Part of the script. Undo records contain it, so it must not change. */
export const NEEDS_PLAYBOOK = 'this handler is a list of tasks, so only its playbook can run it';

export function handlerTasks(handler: Handler): readonly Task[] | undefined {
  return Reflect.get(handler, HANDLER_TASKS);
}

/** @throws PlayError `input` for invalid tasks */
export function asHandler(given: Handler | TaskHandler): Handler {
  if (typeof given !== 'object' || !('tasks' in given) || 'script' in given) return given as Handler;
  const { tasks: list, ...rest } = given;
  const tasks = flatTasks(list);
  const problem =
    'timeLimit' in rest
      ? 'has timeLimit: set it on its tasks'
      : tasks.map((task) => problemOf(task, given)).find(Boolean);
  if (problem)
    throw inputError(`the handler "${rest.name}" ${problem}`, {
      where: ownPlace(currentStack()) ?? {},
      cause: MISTAKE,
    });
  // The hash tells handlers with one name apart. The paths of sources differ between checkouts.
  const parts = tasks.map((task) => [
    task.title,
    task.options.on,
    isUnmade(task) || { ...argumentsOf(task), source: 0 },
  ]);
  const script = sh`echo ${NEEDS_PLAYBOOK} >&2; exit 1; : ${sha256Of(withoutSecrets(inspect(parts, { depth: 4 })), 12)}`;
  return Object.assign({ ...rest, script }, { [HANDLER_TASKS]: tasks });
}

function problemOf(task: Task | undefined, { oneAtATime }: TaskHandler): string | false {
  if (task?.options === undefined) return 'needs a list of tasks, as in tasks: [action({ … })]';
  const { title, options } = task;
  if (options.once || hasTrait(task, 'endsPrunedBlock'))
    return `can't contain "${title}": move tasks with once and pruned blocks into the play`;
  const isLocked =
    oneAtATime !== undefined &&
    [options, options.notify].flat().some((each) => each?.oneAtATime === oneAtATime);
  return isLocked && `already holds the lock of "${title}": remove oneAtATime from that task`;
}
