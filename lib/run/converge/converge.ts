import type { Task } from '../../model/task.ts';
import { Prediction } from '../predict/prediction.ts';
import { withInheritedOptions } from '../prepare/steps/inherited-options.ts';
import { Answers } from './answers.ts';
import { runBlocks } from './blocks.ts';
import { insertContinuation } from './continuation.ts';
import type { ConvergeOptions } from './options.ts';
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
export async function converge(tasks: readonly Task[], options: ConvergeOptions): Promise<boolean> {
  if (tasks.length === 0) return true;
  const list = new TaskList(tasks, options);
  const step: HostStep = {
    ...options,
    list,
    answers: new Answers(list, options),
    markers: new StepMarkers(list, options.turns.steps, options),
    prediction: new Prediction(options.pendingChanges, options.isSelfContained),
    hasRescue: false,
    run: (entry) => runTask(entry, step),
  };
  try {
    const isOk = await runBlocks(step, (entry) => runEntry(entry, step));
    return (!step.recorder || (await canLogIn(step, isOk))) && isOk;
  } finally {
    step.markers.end();
    reportHeld(list);
    const warning = await step.recorder?.abandon();
    if (warning !== undefined) step.warn(warning, 'undo-record');
  }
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
  const outcome = await runTask(entry, step);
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
