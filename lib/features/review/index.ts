import { isUnreported } from '../../model/resources/reversible.ts';
import type { Assessment } from '../../model/task.ts';
import type { Entry } from '../../run/converge/task-list.ts';
import type { Feature } from '../../run/feature.ts';

/** Adds to the results of a dry run what their titles and changes do not tell a reviewer. */
export const review: Feature = {
  step({ batch: { running }, of, use }, next) {
    if (!running.options.check) return next();
    const assessments = new WeakMap<Entry, Assessment>();
    use({
      check: (entry, assessment) => void assessments.set(entry, assessment),
      async entry(entry, step, run) {
        const outcome = await run();
        const [{ task }, { status }, assessment] = [entry, outcome, assessments.get(entry)];
        const wouldRun = status === 'skipped' && assessment !== undefined && assessment.changes.length > 0;
        const unreported = wouldRun && isUnreported(task) && !step.isSelfContained && !running.options.drift;
        if (status !== 'changed' && status !== 'unknown' && !unreported) return outcome;
        const { reviewOf } = await import('./task-review.ts');
        const own = reviewOf(task, assessment, of.host, running);
        return { ...outcome, review: { ...outcome.review, ...own, ...(unreported && { unreported }) } };
      },
    });
    return next();
  },
};
