import type { Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { Prediction } from '../predict/prediction.ts';
import { withInheritedOptions } from '../prepare/steps/inherited-options.ts';
import { Answers } from './answers.ts';
import { runBlocks } from './blocks.ts';
import { insertContinuation } from './continuation.ts';
import type { ConvergeOptions } from './options.ts';
import { skipped } from './outcome.ts';
import { awaitsHandlers, pendingBefore, runHandlersBefore } from './pending-handlers.ts';
import type { Progress } from './progress.ts';
import { repeatAfterHandlers } from './repeated-checks.ts';
import { report, reportHeld } from './results.ts';
import { runTask } from './run-task.ts';
import type { HostStep, Nesting, StepHooks } from './step.ts';
import { StepMarkers } from './step-markers.ts';
import { type Entry, TaskList } from './task-list.ts';

/**
 * Runs the tasks on one host, in order, and stops at the first failure that is neither ignored nor rescued.
 * @param outer the step within whose task the list runs
 * @returns false if the host failed
 * @throws PlayError `unreachable` or `aborted`; failed tasks are reported through their progress instead
 */
export async function converge(
  tasks: readonly Task[],
  options: ConvergeOptions & Nesting,
  hooks: StepHooks,
  outer?: HostStep,
): Promise<boolean> {
  if (tasks.length === 0) return true;
  const progressOf = (task: Task): Progress => {
    const progress = options.progressOf(task);
    const done: Progress['done'] = (outcome) => {
      progress.done(outcome);
      hooks.done(task, outcome);
    };
    return { ...progress, done };
  };
  const selected = (task: Task) => options.isApproved || options.whySkipped(task) === undefined;
  const list = new TaskList(tasks, { ...options, selected, progressOf });
  const step: HostStep = {
    ...options,
    ...options.hosts,
    selected,
    progressOf,
    list,
    answers: new Answers(list, options.hosts),
    markers: new StepMarkers(list, options.shared.order, { ...options, prelude: hooks.prelude }),
    prediction: new Prediction(options.pendingChanges, options.isSelfContained),
    hooks,
    isNested: outer !== undefined,
    hasRescue: outer?.hasRescue ?? false,
    nest: (inner, own) => converge(inner, { ...options, whyStop: undefined, ...own }, hooks, step),
    run: (entry) => runTask(entry, step),
  };
  try {
    return await hooks.list(step, () => runBlocks(step, (entry) => runEntry(entry, step)));
  } finally {
    step.markers.end();
    reportHeld(list);
  }
}

/** @returns false if the task failed, or a handler that had to run before it */
async function runEntry(entry: Entry, step: HostStep): Promise<boolean> {
  const { task } = entry;
  // A handler that already ran before a wait.
  if (entry.reported === 'final') return true;
  if (entry.isSelected && !(await runHandlersBefore(entry, step))) return false;
  if (entry.repetition === 'dropped')
    return report(entry, { ...skipped('later tasks have ended its condition'), durationMs: 0 }, step.list);
  // A handler on another host leaves the answers of this one valid.
  if (entry.repetition) step.answers.outdate(entry);
  const outcome = await step.hooks.entry(entry, step, () => runTask(entry, step));
  if (!report(entry, outcome, step.list)) return false;
  if (outcome.status === 'ok' && !step.check && hasTrait(task, 'isCheck'))
    repeatAfterHandlers(entry, pendingBefore(entry, step.list), step);
  const hasSucceeded = outcome.status === 'ok' || outcome.status === 'changed';
  const isContinued = task.continuation && (entry.isSelected || entry.result);
  if (isContinued && !(await insertContinuation(entry, outcome, step))) return false;
  if (task.afterHandlers && hasSucceeded && !step.check && awaitsHandlers(entry, step))
    step.list.insertAfter(entry, [withInheritedOptions(task.afterHandlers(task), undefined)]);
  return true;
}
