import type { Receipt } from '../../../host/lease/receipt.ts';
import type { TaskRef } from '../../../model/results/events.ts';
import type { Apply, Task } from '../../../model/task.ts';
import type { Outcome } from '../../../run/converge/outcome.ts';
import type { TaskHooks } from '../../../run/converge/step.ts';
import type { Feature } from '../../../run/feature.ts';

// How the record of a step follows its tasks.

/** Runs a selected task by calling `work`, or gives its outcome without that. */
export type RunTask = (task: Task, work: () => Promise<Outcome>) => Promise<Outcome>;

/** A step on one host. */
export interface StepPlace extends Pick<TaskRef, 'play' | 'role' | 'host'> {
  /** Differs between steps that run side by side. */
  readonly branch: string;
}

/** What the attempts of an activity know of a step on one host. */
export interface StepCheckpoint {
  readonly task: RunTask;
  /** Ends the tasks that wait, with its reason. Running changes continue. */
  readonly endsWaits?: AbortSignal | undefined;
  /** Whether an earlier attempt has finished the whole step, and the results for `withResult` are lost. */
  readonly isOver?: boolean | undefined;
  /** Called before the change of a task is sent. */
  applying?(task: Task, apply?: Apply): void;
  /** Returns the receipt for the next script of a task that must not run twice. */
  receiptOf?(task: Task): Receipt | undefined;
  /** Called for a task whose change may be sent before its turn, in a change sequence. */
  joining?(task: Task): void;
  /** Called when the step has ended. @param isOk false if a task has failed the host */
  ended?(isOk: boolean): void;
}

/** The feature that keeps a checkpoint for each step. @param open gets the selected tasks, to which `withResult` adds */
export function checkpointSteps(
  open: (of: StepPlace, tasks: readonly Task[]) => StepCheckpoint,
): Required<Pick<Feature, 'step'>> {
  return {
    async step({ of, laid, batch, selection, use }, next) {
      const branches = (laid.plannedStep.use?.branches ?? []).map((part) => part.branch);
      const checkpoint = open(
        { ...of, branch: [batch.running.branch, ...branches].join() },
        selection.selected,
      );
      use(hooksOf(checkpoint));
      const isOk = await next();
      checkpoint.ended?.(isOk);
      return isOk;
    },
  };
}

/** After a lost worker, a list within a task is repeated as a whole. */
function hooksOf(checkpoint: StepCheckpoint): TaskHooks {
  return {
    list(step, next) {
      if (step.isNested) return next();
      step.hasCheckpoints = true;
      step.skipsFollowUps = checkpoint.isOver;
      step.endsWaits = checkpoint.endsWaits;
      return next();
    },
    task(entry, step, next) {
      if (step.isNested) return next();
      entry.receipt = () => checkpoint.receiptOf?.(entry.task);
      return checkpoint.task(entry.task, () => next());
    },
    mayJoin(task) {
      checkpoint.joining?.(task);
      return true;
    },
    change: ({ task }, apply) => checkpoint.applying?.(task, apply),
  };
}
