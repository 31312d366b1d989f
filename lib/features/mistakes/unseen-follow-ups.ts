// The follow-up tasks of `withResult` exist only after its task has run, so `--tags` cannot select them by their own tags.

import { areTagsSelected } from '../../model/tags.ts';
import type { Task } from '../../model/task.ts';
import type { PlannedStep } from '../../run/prepare/steps/planned-step.ts';
import { perRun } from '../../util/run-scope.ts';
import { someOf } from '../../util/text/some-of.ts';

const titles = perRun(() => new Set<string>());

/** Records the tasks that `--tags` excludes, although it could select one of their follow-up tasks. */
export function noteUnseenFollowUps(tasks: readonly Task[], step: PlannedStep): void {
  const { tags = [], skipTags } = step.options;
  const wanted = tags.filter((tag) => tag !== 'all' && tag !== 'untagged');
  if (wanted.length === 0 || step.isSelfContained) return;
  const inherited = [...wanted, ...(step.planned.play.tags ?? []), ...(step.use?.tags ?? [])];
  for (const task of tasks.filter((each) => each.continuation && !step.selected(each)))
    if (areTagsSelected([...inherited, ...(task.options.tags ?? [])], tags, skipTags))
      titles().add(`"${task.title}"`);
}

/** One warning for the whole run, if it has recorded any task. */
export function unseenFollowUps(): string | undefined {
  if (titles().size === 0) return undefined;
  return `--tags has left out ${someOf([...titles()], 3)} with all follow-up tasks, whose tags are unknown; give the first task of withResult their tags, too`;
}
