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
      const { batch, index, task } = entry;
      batch?.release();
      const hasEnded = await batch?.ended.catch(() => false);
      // The host stops a batch at a failure, unless its own verification was too weak.
      if (hasEnded && batch?.members.some((later) => later.index > index && batch.hasReached(later)))
        step.warn(
          `later tasks have run: the function expects of the type ${task.type} accepts a wrong state`,
          'wrong-expectation',
        );
      throw thrown;
    }
  },
};
