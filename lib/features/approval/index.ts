import { isRescue } from '../../model/flow/block.ts';
import { isHandlerTask, notifies } from '../../model/handler.ts';
import type { Change, Task } from '../../model/task.ts';
import type { Feature } from '../../run/feature.ts';
import type { Proposal } from '../../run/options.ts';
import { shownTitle } from '../../run/schedule/task-events.ts';

/** The option `confirm`: the operator of `--step`, or a saved plan, decides about each change. */
export const approval: Feature = {
  step({ of, laid, batch, selection, use }, next) {
    const { confirm } = batch.running.options;
    if (!confirm) return next();
    const proposal = (task: Task, changes: readonly Change[]): Proposal => ({
      ...of,
      task: shownTitle(task),
      changes,
      resources: task.resources,
      isRescue: isRescue(task),
      isSelfContained: laid.plannedStep.isSelfContained,
      follows: followedTitles(task, selection.selected),
    });
    use({
      list(step, run) {
        step.isPlanned = confirm.isCertain !== undefined;
        return run();
      },
      approve: async ({ task }, { changes }, step) =>
        step.isApproved || changes.length === 0 || (await confirm(proposal(task, changes))) !== false,
      mayJoin: (task, changes) => confirm.isCertain?.(proposal(task, changes)) === true,
    });
    return next();
  },
};

/** The titles under which check mode has reported a task as unknown. A handler has the titles of the tasks that notify it. */
function followedTitles(task: Task, all: readonly Task[]): readonly string[] {
  const sources = isHandlerTask(task) ? all.filter((each) => notifies(each, task.title)) : [task];
  return sources.flatMap(({ follows = [] }) => follows);
}
