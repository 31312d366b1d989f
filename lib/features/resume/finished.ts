import { behindBarrier, onceRole } from '../../model/flow/once.ts';
import { isSharedOnce } from '../../model/flow/with-result.ts';
import { FINISHED_ONCE, ONCE_HOST, PERFORMED_ONCE } from '../../model/results/events.ts';
import type { Task } from '../../model/task.ts';
import { runState } from '../../run/feature.ts';
import type { WhyOmitted } from '../../run/prepare/steps/omissions.ts';
import type { PlannedStep } from '../../run/prepare/steps/planned-step.ts';
import type { Running } from '../../run/schedule/running.ts';

// The tasks that a resumed run omits.

/** The reason for tasks that the option `finished` omits. */
export const FINISHED = 'an earlier run finished the role';

/** Whether a resumed run would repeat a task with `once` of a role that then failed. Other tasks decide from the state of their host. */
export function isDoneOnce(given: Task, { options, planned, role, name, allow }: PlannedStep): boolean {
  if (allow?.includes('repeated-once')) return false;
  const { always, title, options: own } = behindBarrier(given);
  const key = onceRole(role, name, own.on === undefined ? title : `${title} (on ${own.on})`);
  return always && Boolean(options.finished?.(planned.name, ONCE_HOST, key));
}

/** Whether the task's result is stored or not needed, no cleanup may have reverted it, and its title identifies it. */
function canSkipOnce(task: Task, step: readonly Task[], { planned, role }: PlannedStep): boolean {
  return (
    (!behindBarrier(task).continuation || isSharedOnce(behindBarrier(task))) &&
    step.every(({ blocks = [] }) => blocks.every(({ part }) => part === 'tasks')) &&
    step.filter(({ title }) => title === task.title).length === 1 &&
    planned.roles.filter(({ use }) => use.name === role).length <= 1
  );
}

/** How many uses of a role have ended in this run, by play, host and role. */
const usesOf = runState(() => new Map<string, number>());

/** Call it for each step of a batch, in order. */
export function omitFinished(
  plannedStep: PlannedStep,
  tasks: ReadonlyMap<string, readonly Task[]>,
  running: Running,
): WhyOmitted | undefined {
  const { planned, role, last } = plannedStep;
  const { finished } = running.options;
  // A play's `undo` always runs completely.
  if (finished === undefined || !running.plays.includes(planned)) return undefined;
  const isFinished = (host: string) => {
    const key = `${planned.name}\n${host}\n${role}`;
    const uses = usesOf(running).get(key) ?? 0;
    if (last) usesOf(running).set(key, uses + 1);
    return uses < finished(planned.name, host, role);
  };
  const done = new Set([ONCE_HOST, ...tasks.keys()].filter(isFinished));
  return (host, task) => {
    if (done.has(host)) return FINISHED;
    if (!behindBarrier(task).options.once) return undefined;
    if (done.has(ONCE_HOST)) return FINISHED_ONCE;
    const isPerformed =
      isDoneOnce(task, plannedStep) && canSkipOnce(task, tasks.get(host) ?? [], plannedStep);
    return isPerformed ? PERFORMED_ONCE : undefined;
  };
}
