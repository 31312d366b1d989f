// Runs pending handlers before the end of their step: for a flush, and before a wait. If a task waited for something that a later
// handler does, it would always time out, and the handler would never run.

import { notifies, tasksOfHandler } from '../../model/handler.ts';
import type { Task } from '../../model/task.ts';
import { hasFailed, type TaskOutcome } from './outcome.ts';
import { dropPreconditions } from './repeated-checks.ts';
import { hold, report } from './results.ts';
import type { HostStep } from './step.ts';
import type { Entry, TaskList } from './task-list.ts';

/** Call it when a task may change something. */
export function notifyHandlers(task: Task, list: TaskList): void {
  if (task.options.notify === undefined) return;
  for (const handler of list.handlers) if (notifies(task, handler.task.title)) handler.isDue = true;
}

/** The pending handlers that a task may have needed, as far as known without another round trip. */
export function pendingBefore(entry: Entry, list: TaskList): readonly string[] {
  if (entry.kind.name === 'handler' || entry.kind.name === 'wait') return [];
  // The handlers of such a task need its result, so it would be wrong to advise running them first.
  if (entry.task.afterHandlers) return [];
  return handlersBefore(entry, list).flatMap((handler) => (isPending(handler) ? handler.task.title : []));
}

/** Whether the task's result must be checked again after pending handlers. */
export function awaitsHandlers(entry: Entry, { list }: HostStep): boolean {
  return handlersBefore(entry, list).some(isPending);
}

/** Runs the handlers that must precede a task. @returns false if one of them failed */
export async function runHandlersBefore(entry: Entry, step: HostStep): Promise<boolean> {
  if (!entry.task.flushesHandlers) return step.check || entry.kind.name !== 'wait' || runDue(entry, step);
  if (!step.check && !(await runDue(entry, step))) return false;
  await (step.check ? predictFlush(entry, step) : runDeferredHandlers(entry, step));
  return true;
}

/**
 * Runs the handlers that were notified in this run or are left from an earlier run. One that is left over is deferred if a later
 * task notifies it too. That task may be about to fix the configuration; with the broken one, the handler would fail and take the
 * service down.
 */
async function runDue(entry: Entry, step: HostStep): Promise<boolean> {
  for (const handler of handlersBefore(entry, step.list)) {
    if (!handler.isDue && isNotifiedAfter(entry, handler, step.list)) continue;
    const failure = await runIfPending(handler, entry, step);
    // After a rescue the handler is still pending, so it runs again.
    if (failure)
      return report(handler, failure, step.list, failure.status === 'rescued' ? 'interim' : 'final');
  }
  return true;
}

/** Runs the handlers that {@link runDue} has deferred. If one fails, it runs again later. */
export async function runDeferredHandlers(entry: Entry, step: HostStep): Promise<void> {
  for (const handler of handlersBefore(entry, step.list)) {
    const { hasRescue } = step;
    // The tasks of a handler report their own results.
    step.hasRescue ||= tasksOfHandler(handler.task) !== undefined;
    const failure = await runIfPending(handler, entry, step);
    step.hasRescue = hasRescue;
    if (failure === undefined) continue;
    handler.progress.applied();
    const why = [failure.error?.what, failure.error?.why].filter(Boolean).join(': ');
    step.warn(
      `"${handler.task.title}", pending from an earlier run, ran before "${entry.task.title}" and failed: ${why}. It runs again after the tasks that notify it.`,
      'pending-handler',
    );
  }
}

/** Reports the handlers that would run at a flush. Later tasks may notify the others. */
async function predictFlush(entry: Entry, { list, run }: HostStep): Promise<void> {
  for (const handler of handlersBefore(entry, list).filter(({ reported }) => reported !== 'final')) {
    const outcome = await run(handler);
    if (outcome.status === 'changed') report(handler, outcome, list);
  }
}

/** @returns the outcome of a failure, which the caller must report */
async function runIfPending(handler: Entry, before: Entry, step: HostStep): Promise<TaskOutcome | undefined> {
  const { list, answers } = step;
  // If nothing was read yet, reading the task's state usually reads the markers, too.
  for (const entry of [before, handler]) if (!handler.isDue && !handler.firstAnswer) await answers.of(entry);
  if (!isPending(handler)) return undefined;
  await dropPreconditions(step);
  const outcome = await step.run(handler);
  if (hasFailed(outcome)) return outcome;
  handler.isDue = false;
  if (outcome.status !== 'changed') return undefined;
  // The tasks of a continuation may notify any handler.
  const isContinued = list.entries
    .slice(before.index)
    .some((each) => each.isSelected && each.task.continuation);
  if (!isContinued && !isNotifiedAfter(before, handler, list)) report(handler, outcome, list);
  else if (before.task.blocks?.length) report(handler, outcome, list, 'interim');
  else hold(handler, outcome);
  return undefined;
}

/** The first answer tells whether it is left from an earlier run. Without one, the handler fails later, in its own turn. */
function isPending({ task, isDue, firstAnswer }: Entry): boolean {
  return isDue ?? (firstAnswer !== undefined && task.assess(firstAnswer, []).changes.length > 0);
}

/** The handlers of earlier tasks, also of excluded tasks. No other may run yet: a wait can protect the tasks after it. */
export function handlersBefore({ index }: Entry, list: TaskList): readonly Entry[] {
  const earlier = list.tasks.slice(0, index);
  return list.handlers.filter(
    ({ task, isSelected }) => isSelected && earlier.some((each) => notifies(each, task.title)),
  );
}

export function isNotifiedAfter({ index }: Entry, { task }: Entry, list: TaskList): boolean {
  return list.entries.slice(index + 1).some((each) => each.isSelected && notifies(each.task, task.title));
}
