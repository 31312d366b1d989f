// The records have no copy of a handler that is a list of tasks.

import { NEEDS_PLAYBOOK } from '../../model/flow/task-handler.ts';
import type { Task } from '../../model/task.ts';
import { PlayError } from '../../util/errors.ts';
import type { StoredHandler } from '../store/format.ts';

/** Returns the tasks of such a handler from the playbook, if they are known. */
export type Procedures = (host: string, handler: StoredHandler) => readonly Task[] | undefined;

export function isProcedure({ script }: StoredHandler): boolean {
  return script?.includes(NEEDS_PLAYBOOK) === true;
}

/** The error for a rollback that can't run such a handler. */
export function procedureError(host: string, { name }: StoredHandler, why: string): PlayError {
  return new PlayError({
    kind: 'failed',
    what: `undo cannot run the handler "${name}" on ${host}, so it does not begin`,
    why,
    next: 'revert the change in the playbook or its variables, and run the playbook again',
  });
}
