import type { ScriptResult, Task } from '../../model/task.ts';
import { failed } from './failures.ts';
import type { TaskOutcome } from './outcome.ts';

/**
 * What `withResult` gets of a task's outcome.
 * @param hasRun false if an executor has only repeated the status from an earlier attempt
 * @throws PlayError `failed` if the output was lost with that attempt
 */
export function resultOf(task: Task, { status, reply, error }: TaskOutcome, hasRun: boolean): ScriptResult {
  const hasNoOutput = status === 'ok' && !task.always && !task.judge && !isCondition(task);
  if (reply === undefined && (hasRun ? status === 'changed' : !hasNoOutput))
    throw failed(`the result of "${task.title}" was lost with the worker that ran it`, {
      why: 'a task that has finished does not run again, and its output is not stored',
      next: 'check on the host what is left to do, then run the playbook again',
    });
  const { code, stdout, stderr } = reply ?? { code: error ? 1 : 0, stdout: '', stderr: error?.what ?? '' };
  const data = task.call && { data: task.call.data(reply) };
  return { code, stdout, stderr, changed: status === 'changed', failed: status === 'ignored', ...data };
}

/** Whether the task is a `check` or an `until`: its only script is its probe. */
export function isCondition({ type }: Task): boolean {
  return type === 'requirement' || type === 'until';
}
