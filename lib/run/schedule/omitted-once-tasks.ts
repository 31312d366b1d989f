// Without barriers, hosts do not wait for a task with `once`. Only the end of a batch shows that the first host never had it.
import { omittedOnceTasks } from '../../model/flow/once.ts';
import type { Task } from '../../model/task.ts';
import { getOrInsert } from '../../util/get-or-insert.ts';
import { perRun } from '../../util/run-scope.ts';
import type { PlannedPlay } from '../prepare/plan.ts';
import type { Stage } from '../prepare/steps/stage.ts';
import type { Running } from './running.ts';
import { strictWarn } from './strict-context.ts';

/** For each play, by title: whether a first host has the task. */
const onceTitles = perRun(() => new Map<PlannedPlay, Map<string, boolean>>());

/** Records the tasks with `once` that a host's list has or omits. */
export function recordOnceTasks({ planned, selected, use }: Stage, list: readonly Task[]): void {
  const titles = getOrInsert(onceTitles(), planned, () => new Map<string, boolean>());
  for (const { title, options } of list) if (options.once) titles.set(title, true);
  if (use?.allow?.includes('failed-once')) return;
  for (const task of omittedOnceTasks.get(list) ?? [])
    if (selected(task) && !titles.has(task.title)) titles.set(task.title, false);
}

/** Warns about the play's tasks with `once` that only other hosts than the first have. */
export function warnAboutOmittedOnceTasks(planned: PlannedPlay, running: Running): void {
  const { strict, check, finished } = running.options;
  // A dry run and a resumed run do not see all follow-up tasks of the first host.
  if (strict || check || finished) return;
  for (const [title, isOnFirst] of onceTitles().get(planned) ?? [])
    if (!isOnFirst)
      strictWarn(running)(
        `"${title}" has run on no host: it has once, and the first host has no task with this title`,
        'failed-once',
      );
}
