import type { Feature } from '../../run/feature.ts';

/** Adds to the results of a dry run what their titles and changes do not tell a reviewer. */
export const review: Feature = {
  step({ batch: { running }, of, use }, next) {
    if (running.options.check)
      use({
        async entry({ task }, _step, run) {
          const outcome = await run();
          if (outcome.status !== 'changed' && outcome.status !== 'unknown') return outcome;
          const { reviewOf } = await import('./task-review.ts');
          return { ...outcome, review: { ...outcome.review, ...reviewOf(task, of.host, running) } };
        },
      });
    return next();
  },
};
