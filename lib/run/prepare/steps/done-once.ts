// The tasks with `once` that an earlier run has performed in a role that then failed.
import { behindBarrier, onceRole } from '../../../model/flow/once.ts';
import { isSharedOnce } from '../../../model/flow/with-result.ts';
import { ONCE_HOST } from '../../../model/results/events.ts';
import type { Task } from '../../../model/task.ts';
import type { PlannedStep } from './planned-step.ts';

/** Whether a resumed run would perform the task a second time. Other tasks decide from the state of their host. */
export function isDoneOnce(given: Task, { options, planned, role, name, allow }: PlannedStep): boolean {
  if (allow?.includes('repeated-once')) return false;
  const { always, title, options: own } = behindBarrier(given);
  const key = onceRole(role, name, own.on === undefined ? title : `${title} (on ${own.on})`);
  return always && Boolean(options.finished?.(planned.name, ONCE_HOST, key));
}

/** Whether the task's result is stored or not needed, no cleanup may have reverted it, and its title identifies it. */
export function canSkipOnce(task: Task, step: readonly Task[], { planned, role }: PlannedStep): boolean {
  return (
    (!behindBarrier(task).continuation || isSharedOnce(behindBarrier(task))) &&
    step.every(({ blocks = [] }) => blocks.every(({ part }) => part === 'tasks')) &&
    step.filter(({ title }) => title === task.title).length === 1 &&
    planned.roles.filter(({ use }) => use.name === role).length <= 1
  );
}
