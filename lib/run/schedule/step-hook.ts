// What a step does besides running its tasks: it prunes, and tests the logins that it may have affected.

import { type BlockStep, type PruneContext, type Pruner, prunedBlockOf } from '../../model/flow/pruning.ts';
import { idleTask } from '../../model/idle-task.ts';
import type { BlockPart, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { asPlayError } from '../../util/errors.ts';
import { assessAnswer, reassess } from '../converge/assess.ts';
import { failInBlock } from '../converge/blocks.ts';
import { expand } from '../converge/continuation.ts';
import { OK, skipped, type TaskOutcome } from '../converge/outcome.ts';
import { reportHeld } from '../converge/results.ts';
import type { HostStep, StepHook } from '../converge/step.ts';
import type { Entry } from '../converge/task-list.ts';

/** Follows the tasks of a step, selected or not. */
export interface TaskObserver {
  onAdd(tasks: readonly Task[]): void;
  onDone: Pruner['done'];
}

/** @param context called for the step's first `pruned` block */
export function stepHook(context: () => PruneContext): StepHook & TaskObserver {
  const begun = new Set<symbol>();
  let pruner: Pruner | undefined;
  return {
    onAdd(tasks) {
      for (const task of tasks) {
        if (!task.blocks) continue;
        pruner ??= prunedBlockOf(task)?.open(context());
        pruner?.add(task);
      }
    },
    onDone: (task, status) => pruner?.done(task, status),
    beforeTask(entry, step) {
      const own = entry.isSelected && pruner;
      if (!own) return undefined;
      const parts = entry.task.blocks?.filter((part) => 'pruned' in part && !begun.has(part.block)) ?? [];
      for (const { block } of parts) begun.add(block);
      return parts.length > 0
        ? orFailure(entry, step, () => beginBlocks(own, parts, entry, step))
        : undefined;
    },
    beforeChange: (task, assessment) => pruner?.before(task, assessment),
    newRecords: (task, assessment) => pruner?.newRecords(task, assessment) ?? [],
    afterTask(entry, outcome, step) {
      const own = entry.task.blocks && pruner;
      return own ? afterBlockTask(own, entry, outcome, step) : outcome;
    },
    async afterList(isListOk, step) {
      const own = isListOk && !step.isNested && pruner;
      const isOk = own ? await retryRemovals(own, step) : isListOk;
      if (step.recorder && !(await canLogIn(step, isOk))) return false;
      // The records change last, so that the next run finds a removal whose handler has not run. They need no approval.
      const updates = (!step.isNested && pruner?.updates(isOk)) || [];
      if (updates.length === 0) return isOk;
      step.onInsert?.(updates);
      return (await step.nest(updates, { isApproved: true })) && isOk;
    },
  };
}

const isEnd = ({ task }: Entry) => hasTrait(task, 'endsPrunedBlock');

function blockStep(step: HostStep): BlockStep {
  return {
    tasks: step.list.tasks,
    isSelected: step.selected,
    async ask(probe) {
      const [answer] = await step.shell(undefined).ask([probe]);
      return typeof answer === 'object' ? answer : undefined;
    },
  };
}

/** Checks the records of the blocks that begin with a task. The step's first round trip reads them. */
async function beginBlocks(
  pruner: Pruner,
  parts: readonly BlockPart[],
  entry: Entry,
  step: HostStep,
): Promise<undefined> {
  for (const end of step.list.entries.filter((each) => each.isSelected && isEnd(each))) {
    if (!parts.some(({ block }) => block === end.task.blocks?.at(-1)?.block)) continue;
    if (!end.firstAnswer) await step.answers.of(entry);
    const answer = end.firstAnswer ?? (await step.answers.alone(end));
    if (answer) await pruner.begin(end.task, assessAnswer(answer, end, step).state, blockStep(step));
  }
}

async function afterBlockTask(
  pruner: Pruner,
  entry: Entry,
  outcome: TaskOutcome,
  step: HostStep,
): Promise<TaskOutcome> {
  const { task } = entry;
  const { list } = step;
  const later = (outcome.status === 'failed' && pruner.postpone(task)) || [];
  if (later.length > 0) {
    const reason = `it is tried again after pruned "${later.join('" and "')}"`;
    step.warn(`"${task.title}" failed: ${outcome.error?.what}; ${reason}`, 'retry');
    return { ...skipped(reason), durationMs: outcome.durationMs };
  }
  if (isEnd(entry) && !entry.isSelected)
    return (await orFailure(entry, step, () => pruner.skip(task, blockStep(step)))) ?? outcome;
  if (!isEnd(entry) || outcome.status !== 'ok') return outcome;
  const failure = await orFailure(entry, step, async () => {
    const tasks = await pruner.removals(task, (await reassess(entry, step)).state, blockStep(step));
    if (tasks.length > 0) list.insertAfter(entry, await expand(task, tasks, list.tasks, step));
  });
  return { ...(failure ?? OK), durationMs: outcome.durationMs };
}

/** @returns false if one has failed again */
async function retryRemovals(pruner: Pruner, step: HostStep): Promise<boolean> {
  const [tasks, end] = [pruner.retries(), step.list.entries.findLast(isEnd)];
  if (tasks.length === 0 || !end) return true;
  // Their first attempt was approved, and a plan has them in that step.
  const { confirmed: _, blocks = [], ...source } = end.task;
  return step.nest(await expand({ ...source, blocks: blocks.slice(-1) }, tasks, [], step), {
    isApproved: true,
  });
}

async function orFailure(
  { task }: Entry,
  step: HostStep,
  work: () => Promise<void>,
): Promise<TaskOutcome | undefined> {
  try {
    return void (await work());
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed', { task: task.title });
    if (error.kind === 'aborted' || error.kind === 'unreachable') throw error;
    return { status: failInBlock(error, step), changes: [], error, durationMs: 0 };
  }
}

/** Reports a lockout as a failed task, which no block rescues. */
async function canLogIn(
  { recorder, list, onInsert, progressOf, lockOut }: HostStep,
  isOk: boolean,
): Promise<boolean> {
  const error = (await recorder?.verifyLogins(true)) ?? (isOk && lockOut);
  if (!error) return true;
  const task = idleTask('confirm', 'test a new login');
  reportHeld(list);
  onInsert?.([task]);
  progressOf(task).done({ status: 'failed', changes: [], error, durationMs: 0 });
  return false;
}
