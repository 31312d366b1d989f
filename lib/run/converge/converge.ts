import { endsPrunedBlock } from '../../model/flow/pruning.ts';
import type { Task } from '../../model/task.ts';
import { asPlayError } from '../../util/errors.ts';
import { Prediction } from '../predict/prediction.ts';
import { withInheritedOptions } from '../prepare/steps/inherited-options.ts';
import { Answers } from './answers.ts';
import { reassess } from './assess.ts';
import { failInBlock, runBlocks } from './blocks.ts';
import { expand, insertContinuation } from './continuation.ts';
import type { ConvergeOptions } from './options.ts';
import type { TaskOutcome } from './outcome.ts';
import { OK } from './outcome.ts';
import { awaitsHandlers, runHandlersBefore, warnOfEarlyCheck } from './pending-handlers.ts';
import { report, reportHeld } from './results.ts';
import { runTask } from './run-task.ts';
import type { HostStep } from './step.ts';
import { StepMarkers } from './step-markers.ts';
import { type Entry, TaskList } from './task-list.ts';

/**
 * Runs the tasks on one host, in order, and stops at the first failure that is neither ignored nor rescued.
 * @returns false if the host failed
 * @throws PlayError `unreachable` or `aborted`; failed tasks are reported through their progress instead
 */
export async function converge(
  tasks: readonly Task[],
  options: ConvergeOptions,
  hasRescue = false,
): Promise<boolean> {
  if (tasks.length === 0) return true;
  const list = new TaskList(tasks, options);
  const step: HostStep = {
    ...options,
    list,
    answers: new Answers(list, options),
    markers: new StepMarkers(list, options.turns.steps, options),
    prediction: new Prediction(options.pendingChanges, options.isSelfContained),
    hasRescue,
    // After a lost worker, an executor repeats the whole list.
    nest: (inner, own) =>
      converge(
        inner,
        { ...options, around: undefined, halt: undefined, isNested: true, ...own },
        step.hasRescue,
      ),
    run: (entry) => runTask(entry, step),
  };
  try {
    const isOk = await runBlocks(step, (entry) => runEntry(entry, step));
    const isDone = (!step.recorder || (await canLogIn(step, isOk))) && isOk;
    return isDone && (step.isNested || !step.pruner?.() || (await updateRecords(step)));
  } finally {
    step.markers.end();
    reportHeld(list);
    const warning = await step.recorder?.abandon();
    if (warning !== undefined) step.warn(warning, 'undo-record');
  }
}

/** Inserts the tasks that remove what has left a `pruned` block. */
async function insertRemovals(entry: Entry, outcome: TaskOutcome, step: HostStep): Promise<TaskOutcome> {
  const { list } = step;
  try {
    const tasks = await step
      .pruner?.()
      ?.removals(entry.task, (await reassess(entry, step)).state, list.tasks);
    if (tasks?.length) list.insertAfter(entry, await expand(entry.task, tasks, list.tasks, step));
    return { ...OK, durationMs: outcome.durationMs };
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed', { task: entry.task.title });
    if (error.kind === 'aborted' || error.kind === 'unreachable') throw error;
    return { ...outcome, status: failInBlock(error, step), error };
  }
}

/** The records change last, so that the next run finds a removal whose handler has not run. They need no approval. */
function updateRecords(step: HostStep): Promise<boolean> {
  const tasks = step.pruner?.()?.updates() ?? [];
  if (tasks.length > 0) step.onInsert?.(tasks);
  return step.nest(tasks, { selected: () => true, confirm: async () => true });
}

/** Reports a lockout as a failed task, which no block rescues. */
async function canLogIn(
  { recorder, list, onInsert, progressOf, lockOut }: HostStep,
  isOk: boolean,
): Promise<boolean> {
  const error = (await recorder?.verifyLogins(true)) ?? (isOk && lockOut);
  const [first] = list.tasks;
  if (!error || !first) return true;
  const { probe, assess } = first;
  const task = {
    type: 'confirm',
    title: 'test a new login',
    always: false,
    options: {},
    claims: {},
    probe,
    assess,
  };
  reportHeld(list);
  onInsert?.([task]);
  progressOf(task).done({ status: 'failed', changes: [], error, durationMs: 0 });
  return false;
}

/** @returns false if the task failed, or a handler that had to run before it */
async function runEntry(entry: Entry, step: HostStep): Promise<boolean> {
  // A handler that already ran before a wait.
  if (entry.reported === 'final') return true;
  if (entry.isSelected && !(await runHandlersBefore(entry, step))) return false;
  const own = await runTask(entry, step);
  const outcome =
    endsPrunedBlock(entry.task) && own.status === 'ok' ? await insertRemovals(entry, own, step) : own;
  if (!report(entry, outcome, step.list)) return false;
  if (entry.task.type === 'requirement' && outcome.status === 'ok') warnOfEarlyCheck(entry, step);
  const hasSucceeded = outcome.status === 'ok' || outcome.status === 'changed';
  if (hasSucceeded) step.onSuccess?.(entry.task, outcome.changes);
  const isContinued = entry.task.continuation && (entry.isSelected || step.once?.restored.has(entry.task));
  if (isContinued && !(await insertContinuation(entry, outcome, step))) return false;
  const check =
    hasSucceeded && !step.check && awaitsHandlers(entry, step) && entry.task.afterHandlers?.(entry.task);
  if (check) step.list.insertAfter(entry, [withInheritedOptions(check, undefined)]);
  return true;
}
