import { applyChange, predictChange, verify } from '../change.ts';
import type { Runner } from '../step.ts';
import { predictValidated } from '../validators.ts';

/** A desired state, such as a file. It counts as changed only if its probe finds no difference after its script. */
export const state: Runner<'state'> = {
  predict: (entry, step) => (step.runsValidators ? predictValidated : predictChange)(entry, step),
  async apply(entry, step) {
    try {
      return await applyChange(entry, step, verify);
    } catch (thrown) {
      const { group, index, task } = entry;
      group?.release();
      const hasEnded = await group?.ended.catch(() => false);
      // The host stops a task group at a failure, unless its own verification was too weak.
      if (hasEnded && group?.members.some((later) => later.index > index && group.hasReached(later)))
        step.warn(
          `later tasks have run: the function expects of the type ${task.type} accepts a wrong state`,
          'wrong-expectation',
        );
      throw thrown;
    }
  },
};
