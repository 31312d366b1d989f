import { hideSecrets } from '../../predict/foresee.ts';
import { assess } from '../assess.ts';
import { applyChange, verify } from '../change.ts';
import { OK, unknown } from '../outcome.ts';
import type { Runner } from '../step.ts';

/** A handler. Its state is its markers on the host; check mode writes none, and remembers the notifications instead. */
export const handler: Runner<'handler'> = {
  async predict(entry, step) {
    const { task } = entry;
    const { prediction } = step;
    const found = await assess(entry, step);
    const isLeftOver = found.changes.length > 0;
    if (isLeftOver) hideSecrets(found);
    const changes = [{ what: 'pending', to: 'run' }];
    if (prediction.wouldNotify.has(task.title) || (isLeftOver && !prediction.isCovered(task)))
      return prediction.changed(task, { changes }, step.basis?.(found, task));
    const notifier = prediction.mayNotify.get(task.title);
    if (isLeftOver) return OK;
    if (notifier !== undefined) return unknown(`it runs if "${notifier}" changes something`);
    const dependsOn = prediction.doubts.get(task.title);
    return dependsOn ? { ...OK, dependsOn } : OK;
  },
  apply: (entry, step) => applyChange(entry, step, verify),
};
