// A plan records the host of each task with `once`. No other host takes that task over.

import { Progress } from '../../journal/progress.ts';
import { ONCE_HOST, type RunEvent } from '../../model/results/events.ts';
import type { RunOptions } from '../../run/options.ts';
import { failedError, type PlayError } from '../../util/errors.ts';
import { withEarlierRuns } from '../resume/earlier-runs.ts';

/** The options with the plan's order of hosts, and without the tasks with `once` that earlier stages have run. */
export function withPlannedOnce(
  options: RunOptions,
  planned: readonly RunEvent[],
  applied: readonly string[],
): RunOptions {
  const plan = new Progress();
  for (const event of planned) plan.take(event);
  const finished: RunOptions['finished'] = (play, host, role) => {
    if (host !== ONCE_HOST) return options.finished?.(play, host, role) ?? 0;
    const tasks = planned
      .filter((event) => event.type === 'task')
      .filter((task) => task.play === play && task.role === role);
    const once = tasks.filter((task) => task.once && (task.status !== 'ok' || task.dependsOn));
    // Such a task may also follow a result that the plan does not know. Then the first stage has run it.
    const isDone = (once.length > 0 ? once : tasks).some((task) => applied.includes(task.host));
    return isDone ? Number.POSITIVE_INFINITY : (options.finished?.(play, host, role) ?? 0);
  };
  return withEarlierRuns(applied.length > 0 ? { ...options, finished } : options, { plan });
}

/** Adds the hosts that need a change with `once` from a host that is refused. */
export function refuseDependants(refused: Map<string, PlayError>, now: readonly RunEvent[]): void {
  for (const task of now) {
    if (task.type !== 'task' || !task.once || task.status !== 'would change' || !refused.has(task.host))
      continue;
    const what = `"${task.task}" runs only once, and the plan cannot be applied to its host ${task.host}`;
    const next = 'begin with the host that has this task in the plan, or make a new plan';
    for (const event of now)
      if (
        event.type === 'task' &&
        event.play === task.play &&
        event.role === task.role &&
        !refused.has(event.host)
      )
        refused.set(event.host, failedError(what, { next }));
  }
}
