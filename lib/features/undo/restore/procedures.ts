// The records have no copy of a handler that is a list of tasks.

import { NEEDS_PLAYBOOK } from '../../../model/flow/task-handler.ts';
import type { StepContext } from '../../../model/step.ts';
import type { Task } from '../../../model/task.ts';
import { failedError, type PlayError } from '../../../util/errors.ts';
import type { StoredHandler } from '../store/format.ts';

export type Query = StepContext<unknown>['query'];

/** The tasks of such handlers, from the playbook. Call both methods in a step, which is repeated if they lack facts. */
export interface Procedures {
  /** If one of the handlers is unknown, calls the steps of the playbook for `hosts` again, with their facts. */
  search(
    host: string,
    handlers: readonly StoredHandler[],
    hosts: ReadonlySet<string>,
    query: Query,
  ): Promise<void>;
  tasksOf(host: string, handler: StoredHandler): readonly Task[] | undefined;
}

export function isProcedure({ script }: StoredHandler): boolean {
  return script?.includes(NEEDS_PLAYBOOK) === true;
}

/** The error for a rollback that can't run such a handler. */
export function procedureError(host: string, { name }: StoredHandler, why: string): PlayError {
  return failedError(`undo cannot run the handler "${name}" on ${host}, so it does not begin`, {
    why,
    next: 'revert the change in the playbook or its variables, and run the playbook again',
  });
}
