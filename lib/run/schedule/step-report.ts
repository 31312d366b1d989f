import { isOnceBarrier } from '../../model/flow/once.ts';
import type { CodedWarn } from '../../model/results/warning.ts';
import type { Task } from '../../model/task.ts';
import type { ConvergeOptions } from '../converge/options.ts';
import { TaskHistory } from '../predict/task-history.ts';
import { placeOf } from './play-batch.ts';
import type { StepOnHost } from './step-selection.ts';
import { taskEvents } from './task-events.ts';

interface StepReport extends Pick<ConvergeOptions, 'warn' | 'progressOf' | 'onSuccess' | 'lateAttribute'> {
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
    ...(!plannedStep.isSelfContained && historyOf(step, warn)),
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

/** Compares each task with the host's history, and adds it when it has finished. */
function historyOf(
  { host, shells, batch: { running, planned } }: StepOnHost,
  warn: CodedWarn,
): Pick<StepReport, 'onSuccess' | 'lateAttribute'> {
  const history = running.histories.getOrInsertComputed(host.name, () => new TaskHistory());
  const play = running.playbook.plays.indexOf(planned.play);
  // A play's `undo` tasks and `ts-play undo` revert other tasks on purpose.
  if (play < 0 || running.options.playbookName === 'undo') return {};
  return {
    lateAttribute: (task, changes, later) =>
      history.lateAttribute(task, changes, shells.targetOf(host.name, task).user, later),
    onSuccess(task, changes) {
      const warning = history.add(task, changes, play);
      if (warning !== undefined) warn(warning, 'task-order');
    },
  };
}
