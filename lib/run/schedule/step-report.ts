import { isOnceBarrier } from '../../model/flow/once.ts';
import type { Task } from '../../model/task.ts';
import type { ConvergeOptions } from '../converge/options.ts';
import { placeOf } from './play-batch.ts';
import type { StepOnHost } from './step-selection.ts';
import { taskEvents } from './task-events.ts';

interface StepReport extends Pick<ConvergeOptions, 'warn' | 'progressOf'> {
  onInsert(tasks: readonly Task[]): void;
  /** Whether a task has failed. */
  hasFailed: boolean;
}

/** Passes the progress of a step's tasks to the reporters, and to the parts of the run that depend on it. */
export function stepReport(step: StepOnHost): StepReport {
  const { host, shells, batch, builds, of } = step;
  const { plannedStep } = step.laid;
  const { running } = batch;
  const shown = { ...of, ...placeOf(plannedStep) };
  const { warn } = step;
  const report: StepReport = {
    warn,
    hasFailed: false,
    onInsert: (more) =>
      running.emit({
        type: 'role',
        ...shown,
        tasks: more.flatMap((task) => (isOnceBarrier(task) ? [] : task.title)),
      }),
    progressOf(task) {
      const events = taskEvents(
        task,
        shown,
        running,
        () => shells.canBecome(host),
        plannedStep,
        () => shells.targetOf(host.name, task).user,
      );
      const done: typeof events.done = (outcome) => {
        if (outcome.status === 'failed') {
          report.hasFailed = true;
          batch.failing ??= host.name;
        }
        if (task.options.on !== undefined) builds.wake();
        events.done(outcome);
      };
      return { ...events, done };
    },
  };
  return report;
}
