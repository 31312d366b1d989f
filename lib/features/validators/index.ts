import type { Feature } from '../../run/feature.ts';
import { predictValidated } from './predict.ts';

/** The option `runValidators`: a dry run checks each new content with its `validate` command. */
export const validators: Feature = {
  step({ batch, use }, next) {
    const { check, runValidators } = batch.running.options;
    if (check && runValidators)
      use({
        task(entry, step, run) {
          if (entry.kind.name === 'state') entry.work ??= () => predictValidated(entry, step);
          return run();
        },
      });
    return next();
  },
};
