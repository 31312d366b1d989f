import { tasksOfHandler } from '../../../model/handler.ts';
import { hideSecrets } from '../../predict/foresee.ts';
import { assess } from '../assess.ts';
import { applyChange, verify } from '../change.ts';
import { OK, type Outcome, unknown } from '../outcome.ts';
import { applyProcedure, predictProcedure } from '../procedure.ts';
import type { HostStep, Runner } from '../step.ts';
import type { Entry } from '../task-list.ts';

/** A handler. Its state is its markers on the host; check mode writes none, and remembers the notifications instead. */
export const handler: Runner<'handler'> = {
  async predict(entry, step) {
    const outcome = await predict(entry, step);
    return tasksOfHandler(entry.task) ? predictProcedure(entry, step, outcome) : outcome;
  },
  async apply(entry, step) {
    const { task } = entry;
    if (task.options.on !== undefined && entry.isDue && step.sources && !step.isNested)
      await step.markers.awaitNotifiers(task, step.sources.context.builds);
    return tasksOfHandler(task) ? applyProcedure(entry, step) : applyChange(entry, step, verify);
  },
};

async function predict(entry: Entry, step: HostStep): Promise<Outcome> {
  const { task } = entry;
  const { prediction } = step;
  const found = await assess(entry, step);
  const isLeftOver = found.changes.length > 0;
  if (isLeftOver) hideSecrets(found);
  const changes = [{ what: 'pending', to: 'run' }];
  // Any of several hosts may be the first to run a delegated handler.
  if (
    prediction.wouldNotify.has(task.title) ||
    (isLeftOver && (task.options.on || !prediction.isCovered(task)))
  )
    return prediction.changed(task, { changes }, step.basis?.(found, task));
  const notifier = prediction.mayNotify.get(task.title);
  if (isLeftOver) return OK;
  if (notifier !== undefined) return unknown(`it runs if "${notifier}" changes something`);
  const dependsOn = prediction.doubts.get(task.title);
  return dependsOn ? { ...OK, dependsOn } : OK;
}
