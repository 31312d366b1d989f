import type { Kind } from '../../model/kinds/kind.ts';
import type { Assessment, Task } from '../../model/task.ts';
import type { StepRecords } from '../../undo/record/step-records.ts';
import type { Script } from '../../util/sh.ts';
import type { Prediction } from '../predict/prediction.ts';
import type { Answers } from './answers.ts';
import type { ConvergeOptions } from './options.ts';
import type { Outcome, TaskOutcome } from './outcome.ts';
import type { StepMarkers } from './step-markers.ts';
import type { Entry, TaskList } from './task-list.ts';

/** One step on one host, while it runs. */
export interface HostStep extends ConvergeOptions {
  readonly list: TaskList;
  readonly answers: Answers;
  readonly markers: StepMarkers;
  readonly prediction: Prediction;
  readonly hook: StepHook | undefined;
  /** Whether the tasks run within a task of another list. */
  readonly isNested: boolean;
  /** Loaded before the first change. */
  recorder?: StepRecords | undefined;
  /** A lockout that was found before the end of the step. Neither `rescue` nor `ignoreFailure` hides it. */
  lockOut?: Outcome['error'];
  /** Whether a block rescues the host if the current task fails. */
  hasRescue: boolean;
  /** The last error that started a rescue. */
  rescued?: Outcome['error'];
  /** True after a joint script has stopped: the next one would stop, too. */
  hasJointFailed?: boolean;
  /** Runs a list of tasks within the current task. @returns false if one failed */
  nest(tasks: readonly Task[], options: Partial<ConvergeOptions>): Promise<boolean>;
  /** Runs a task, and does not report its result. */
  run(entry: Entry): Promise<TaskOutcome>;
}

/** Adds work to a step, without a change to its loop. */
export interface StepHook {
  /** Returns an outcome if the task must not run. */
  beforeTask(entry: Entry, step: HostStep): Promise<TaskOutcome | undefined> | undefined;
  /** Returns a script that must precede the change. Check mode calls it too. */
  beforeChange(task: Task, assessment: Assessment): Script | undefined;
  /** The paths of the files that this script creates. */
  newRecords(task: Task, assessment: Assessment): readonly string[];
  /** Returns the outcome to report. It may insert tasks. */
  afterTask(entry: Entry, outcome: TaskOutcome, step: HostStep): TaskOutcome | Promise<TaskOutcome>;
  /** Runs after the handlers, also of a nested list. @returns false if the host failed */
  afterList(isOk: boolean, step: HostStep): Promise<boolean>;
}

/** How the tasks of one kind run. Both functions throw if the task fails. */
export interface Runner<Name extends Kind['name'] = Kind['name']> {
  /** For check mode. */
  predict(entry: Entry<Name>, step: HostStep): Outcome | Promise<Outcome>;
  apply(entry: Entry<Name>, step: HostStep): Outcome | Promise<Outcome>;
}
