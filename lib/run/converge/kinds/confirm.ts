import { predictChange } from '../change.ts';
import { OK } from '../outcome.ts';
import type { Runner } from '../step.ts';

/** The end of `confirmed`: a new login decides whether the host keeps the changes. */
export const confirm: Runner<'confirm'> = {
  predict: predictChange,
  async apply(entry, step) {
    await step.recorder?.decide().catch((thrown: unknown) => {
      // The host may have rolled back.
      step.answers.outdate(entry);
      throw thrown;
    });
    return OK;
  },
};
