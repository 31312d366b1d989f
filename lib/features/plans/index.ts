import { unknown } from '../../run/converge/outcome.ts';
import type { Entry } from '../../run/converge/task-list.ts';
import type { Feature } from '../../run/feature.ts';
import type { BasisOf } from '../../run/predict/basis.ts';
import { basisOfChange, UNASSESSED, UNLISTED } from './basis.ts';

/** The dry run of `plan` and `apply`: each predicted change gets hashes of what it rests on. */
export const plans: Feature = {
  step({ host, of, shells, batch, use }, next) {
    const { options } = batch.running;
    if (!options.basis) return next();
    const basis: BasisOf = (assessment, task) => {
      const target = shells.targetOf(of.host, task);
      const own = basisOfChange(assessment, target, options.hashKey);
      return options.basisOf?.({ ...of, host, task, assessment, user: target.user, basis: own }) ?? own;
    };
    use({
      list(step, run) {
        step.basis = basis;
        return run();
      },
      async task(entry, step, run) {
        // Such a task stands for those that self-contained roles can't list yet, on all hosts.
        if ('standsForUnlisted' in entry.task) entry.work = async () => unknown(UNLISTED);
        const outcome = await run();
        const isHashed = outcome.status === 'unknown' && !step.isSelfContained && hasKnownWant(entry);
        return isHashed ? { ...outcome, basis: basis(UNASSESSED, entry.task) } : outcome;
      },
    });
    return next();
  },
};

/** Whether the task changes its host, and already has all of its input. */
function hasKnownWant({ task, kind }: Entry): boolean {
  return ['state', 'action', 'call'].includes(kind.name) && !task.sources?.error;
}
