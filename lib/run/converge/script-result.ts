import type { Reply } from '../../model/fact.ts';
import type { ScriptResult, Task } from '../../model/task.ts';
import { failed } from './failures.ts';
import type { TaskOutcome } from './outcome.ts';

/**
 * What `withResult` gets of a task's outcome.
 * @param hasRun false if an executor has only repeated the status from an earlier attempt
 * @throws PlayError `failed` if the output was lost with that attempt
 */
export function resultOf(task: Task, outcome: TaskOutcome, hasRun: boolean): ScriptResult {
  const { status, reply } = outcome;
  const hasNoOutput = status === 'ok' && !task.always && !task.judge && !isCondition(task);
  if (reply === undefined && (hasRun ? status === 'changed' : !hasNoOutput))
    throw failed(
      `its outcome is unknown: the result of "${task.title}" was lost with the worker that ran it`,
      {
        why: 'a task that has finished does not run again',
        next: 'check on the host what is left to do, then run the playbook again',
      },
    );
  const { code, stdout, stderr } = replyOf(outcome);
  const data = task.call && { data: task.call.data(reply) };
  return { code, stdout, stderr, changed: status === 'changed', failed: status === 'ignored', ...data };
}

/** The reply of a task, or what stands for it if no script has run. */
export function replyOf({ reply, error }: Pick<TaskOutcome, 'reply' | 'error'>): Reply {
  return reply ?? { code: error ? 1 : 0, stdout: '', stderr: error?.what ?? '' };
}

/** Whether the task is a `check` or an `until`: its only script is its probe. */
export function isCondition({ type }: Task): boolean {
  return type === 'requirement' || type === 'until';
}
