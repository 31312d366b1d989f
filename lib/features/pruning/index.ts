import type { Feature } from '../../run/feature.ts';
import { blocksOf } from './leftovers.ts';
import { noteExcludedBlocks } from './other-tasks.ts';
import { pruningHooks } from './step.ts';

/** `pruned` blocks: what has left the playbook is removed from the hosts. */
export const pruning: Feature = {
  session: (host, running) => ({ notices: blocksOf(running).notices(host) }),
  async step(step, next) {
    const { of, selection, batch } = step;
    step.use(pruningHooks(step));
    const isOk = await next();
    blocksOf(batch.running).addStep(of.host, [...selection.tasks, ...selection.selected]);
    if (isOk) await noteExcludedBlocks(of.host, batch.running);
    return isOk;
  },
  close(running, isComplete) {
    blocksOf(running).reportKept(running);
    if (isComplete !== 'part') blocksOf(running).reportLeftovers(running, isComplete);
  },
};
