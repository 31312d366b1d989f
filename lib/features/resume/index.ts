import { PERFORMED_ONCE } from '../../model/results/events.ts';
import type { Task } from '../../model/task.ts';
import type { Feature } from '../../run/feature.ts';
import type { Reorder } from '../../run/prepare/plan.ts';
import type { PlayBatch } from '../../run/schedule/play-batch.ts';
import { inEarlierOrder, readEarlierRuns } from './earlier-runs.ts';
import { FINISHED, omitFinished } from './finished.ts';
import { MadeChanges } from './made-changes.ts';

const madeIn = new WeakMap<PlayBatch, MadeChanges>();

/** What earlier runs mean for this one: it skips the roles that a resumed run has finished, and begins where a play has failed. */
export const resume: Feature = {
  async prepare(input, next) {
    const { plays } = input.playbook;
    const needsJournals = plays.some((play) => play.serial || play.always || play.reverts);
    const options = needsJournals
      ? await readEarlierRuns(input.options, plays, input.warnings.add)
      : input.options;
    const reorder: Reorder = (hosts, play, index, warn) => inEarlierOrder(hosts, play, index, options, warn);
    return next({ ...input, options, reorder });
  },
  omit: omitFinished,
  async step({ of, laid, batch, selection, summary, use }, next) {
    const { plannedStep, whyOmitted } = laid;
    const made = madeIn.getOrInsertComputed(batch, () => new MadeChanges(batch.shells, batch.running));
    const isFinished = (task: Task) => [FINISHED, PERFORMED_ONCE].includes(whyOmitted(of.host, task) ?? '');
    const skipped = selection.tasks.filter((task) => isFinished(task) && plannedStep.selected(task));
    if (skipped.length > 0) await made.compare(of, skipped, plannedStep);
    use({ change: ({ task }, apply) => made.add(of, task, apply) });
    const isOk = await next();
    Object.assign(summary, made.summary(of));
    return isOk;
  },
};
