import { behindBarrier } from '../../model/flow/once.ts';
import { continuationTitle } from '../../model/flow/with-result.ts';
import type { ScriptResult, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { asPlayError } from '../../util/errors.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { failInBlock } from './blocks.ts';
import { failed } from './failures.ts';
import type { Outcome, TaskOutcome } from './outcome.ts';
import { report } from './results.ts';
import type { HostStep } from './step.ts';
import type { Entry } from './task-list.ts';

export const UNKNOWN_RESULT = 'check mode does not know its result';

/** Inserts the tasks of `withResult`. If they can't be known, one result stands for them. @returns false if that is a failure */
export async function insertContinuation(
  entry: Entry,
  outcome: TaskOutcome,
  step: HostStep,
): Promise<boolean> {
  const { task } = entry;
  const { check, list, prediction } = step;
  const restored = entry.result;
  if (step.skipsFollowUps || (!check && !restored && outcome.status === 'skipped')) return true;
  const insert = (tasks: readonly Task[]) => {
    step.onInsert?.(tasks);
    return list.insertAfter(entry, tasks);
  };
  const { continuation: _, ...rest } = behindBarrier(task);
  const title = continuationTitle(task);
  const placeholder = { ...rest, type: 'result', title, options: {}, resources: [] };
  const reportInstead = (own: Outcome) =>
    insert([placeholder]).every((added) => report(added, { ...own, durationMs: 0 }, list));
  // A plan must allow the follow-up tasks of every result that the task can have.
  const mayDiffer = step.basis !== undefined && outcome.dependsOn !== undefined;
  const isKnown = outcome.status === 'ok' && !mayDiffer && !(outcome.reply && prediction.awaited(task));
  if (check && !isKnown) {
    step.sources?.context.writes.push({ title: task.title, isSpeculative: true });
    return reportInstead(prediction.unknown(placeholder, UNKNOWN_RESULT));
  }
  try {
    const result = restored ?? resultOf(task, outcome, entry.reply !== undefined);
    const tasks = await tasksAfter(task, result, list.tasks, step);
    if (tasks.length > 0) insert(tasks);
    return true;
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed', { task: title });
    if (error.kind === 'aborted' || error.kind === 'unreachable' || step.signal?.aborted) throw error;
    return reportInstead({ status: failInBlock(error, step), changes: [], error });
  }
}

/** Prepares and announces tasks that the engine adds to a step, like follow-up tasks. @param known the tasks whose handlers they share */
export async function expand(
  source: Task,
  tasks: readonly Task[],
  known: readonly Task[],
  step: HostStep,
): Promise<readonly Task[]> {
  const result = { code: 0, stdout: '', stderr: '', changed: true, failed: false };
  const added = await tasksAfter(
    { ...source, type: 'expansion', continuation: () => tasks },
    result,
    known,
    step,
  );
  step.onInsert?.(added);
  return added;
}

function tasksAfter(
  task: Task,
  own: ScriptResult,
  known: readonly Task[],
  step: HostStep,
): Promise<readonly Task[]> {
  return step.hooks.followUp(task, own, async (_, result) => (await step.after?.(task, result, known)) ?? []);
}

/**
 * What `withResult` gets of a task's outcome.
 * @param hasRun false if an executor has only repeated the status from an earlier attempt
 * @throws PlayError `failed` if the output was lost with that attempt
 */
export function resultOf(task: Task, outcome: TaskOutcome, hasRun: boolean): ScriptResult {
  const { status, reply } = outcome;
  const hasNoOutput = status === 'ok' && !task.always && !task.judge && !hasTrait(task, 'isCondition');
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
