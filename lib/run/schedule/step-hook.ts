// What a step does besides running its tasks: it prunes, and tests the logins that it may have affected.

import type { Pruner } from '../../model/flow/pruning.ts';
import { idleTask } from '../../model/idle-task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { asPlayError } from '../../util/errors.ts';
import { reassess } from '../converge/assess.ts';
import { failInBlock } from '../converge/blocks.ts';
import { expand } from '../converge/continuation.ts';
import { OK, type TaskOutcome } from '../converge/outcome.ts';
import { reportHeld } from '../converge/results.ts';
import type { HostStep, StepHook } from '../converge/step.ts';
import type { Entry } from '../converge/task-list.ts';

/** @param pruner returns undefined until the step has a `pruned` block */
export function stepHook(pruner: () => Pruner | undefined): StepHook {
  return {
    beforeChange: (task, assessment) => pruner()?.before(task, assessment),
    afterTask(entry, outcome, step) {
      const own =
        entry.task.blocks && outcome.status === 'ok' && hasTrait(entry.task, 'endsPrunedBlock') && pruner();
      return own ? insertRemovals(own, entry, outcome, step) : outcome;
    },
    async afterList(isOk, step) {
      if (step.recorder && !(await canLogIn(step, isOk))) return false;
      // The records change last, so that the next run finds a removal whose handler has not run. They need no approval.
      const updates = isOk && !step.isNested && pruner()?.updates();
      if (!updates || updates.length === 0) return isOk;
      step.onInsert?.(updates);
      return step.nest(updates, { selected: () => true, confirm: async () => true });
    },
  };
}

/** Inserts the tasks that remove what has left a `pruned` block. */
async function insertRemovals(
  pruner: Pruner,
  entry: Entry,
  outcome: TaskOutcome,
  step: HostStep,
): Promise<TaskOutcome> {
  const { list } = step;
  try {
    const tasks = await pruner.removals(entry.task, (await reassess(entry, step)).state, list.tasks);
    if (tasks.length > 0) list.insertAfter(entry, await expand(entry.task, tasks, list.tasks, step));
    return { ...OK, durationMs: outcome.durationMs };
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed', { task: entry.task.title });
    if (error.kind === 'aborted' || error.kind === 'unreachable') throw error;
    return { ...outcome, status: failInBlock(error, step), error };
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
