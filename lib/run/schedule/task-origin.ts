import { basename } from 'node:path';
import { isRescue } from '../../model/flow/block.ts';
import type { Task } from '../../model/task.ts';
import type { TaskOrigin } from '../../model/task-origin.ts';
import type { PlannedStep } from '../prepare/steps/planned-step.ts';
import type { Running } from './running.ts';

/** Where a task of a host's step stands in the playbook. @param tasks all tasks of the step */
export function originOf(
  task: Task,
  tasks: readonly Task[],
  host: string,
  { planned, role, index }: PlannedStep,
  { playbook, options }: Running,
): TaskOrigin {
  const isAmbiguous =
    playbook.plays.filter(({ name }) => name === planned.play.name).length > 1 ||
    planned.roles.filter(({ use }) => use.name === role).length > 1;
  const playbookName = basename(options.playbookName ?? playbook.name ?? '');
  return {
    target: task.options.on ?? host,
    list: isAmbiguous ? undefined : JSON.stringify([playbookName, planned.name, role, index, host]),
    others: tasks
      .filter((other) => other !== task && !isRescue(other))
      .map((other) => ({
        type: other.type,
        isReadable: !other.sources?.error,
        want: () => [other.given?.()].flat()[0],
      })),
  };
}
