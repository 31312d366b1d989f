import type { ApplyOptions } from '../../host/session-options.ts';
import type { Kind } from '../../model/kinds/kind.ts';
import type { Apply, Assessment, Change, ScriptResult, Task, TaskChange } from '../../model/task.ts';
import type { Wrapper } from '../../util/compose.ts';
import type { Script } from '../../util/sh.ts';
import type { BasisOf } from '../predict/basis.ts';
import type { Prediction } from '../predict/prediction.ts';
import type { Answers } from './answers.ts';
import type { ConvergeOptions, StepHosts } from './options.ts';
import type { Outcome, TaskOutcome } from './outcome.ts';
import type { StepMarkers } from './step-markers.ts';
import type { Entry, TaskList } from './task-list.ts';

/** What a feature may set for a list. */
interface ListSettings {
  /** The changes get records, so one with `staged` needs both its scripts. */
  isRecorded?: boolean;
  /** In check mode: hashes what a predicted change rests on. */
  basis?: BasisOf;
  /** `approve` refuses the changes that `mayJoin` does, so such a call is first asked whether it has any. */
  isPlanned?: boolean;
  /** Progress is stored before each change, so each call needs its own round trip. */
  hasCheckpoints?: boolean;
  /** The tasks of `withResult` have run earlier. */
  skipsFollowUps?: boolean | undefined;
  /** Ends the tasks that wait, with its reason. Running changes continue. */
  endsWaits?: AbortSignal | undefined;
}

/** What a list within a task is for. */
export interface Nesting {
  /** Its tasks are selected, and need no approval. */
  readonly isApproved?: boolean;
  /** Set for the tasks of a handler: called when an action has failed with `reverted`. */
  readonly onReverted?: () => void;
}

/** One step on one host, while it runs. */
export interface HostStep extends ConvergeOptions, StepHosts, ListSettings, Nesting {
  readonly selected: (task: Task) => boolean;
  readonly list: TaskList;
  readonly answers: Answers;
  readonly markers: StepMarkers;
  readonly prediction: Prediction;
  readonly hooks: StepHooks;
  /** Whether the tasks run within a task of another list. */
  readonly isNested: boolean;
  /** Whether the current task runs despite `whyStop`, because it cleans up or was already sent. */
  mustFinish?: boolean;
  /** Set when the step has stopped. */
  stopReason?: string | undefined;
  /** Whether a block rescues the host if the current task fails. */
  hasRescue: boolean;
  /** The last error that started a rescue. */
  rescued?: Outcome['error'];
  /** True after a joint script has stopped: the next one would stop, too. */
  hasJointFailed?: boolean;
  /** True after the host has rejected the `guess` of a probe, which costs a round trip. */
  hasGuessFailed?: boolean;
  /** Runs a list of tasks within the current task. @returns false if one failed */
  nest(tasks: readonly Task[], nesting: Nesting): Promise<boolean>;
  /** Runs a task, and does not report its result. */
  run(entry: Entry): Promise<TaskOutcome>;
}

/** How the tasks of one kind run. Both functions throw if the task fails. */
export interface Runner<Name extends Kind['name'] = Kind['name']> {
  /** For check mode. */
  predict(entry: Entry<Name>, step: HostStep): Outcome | Promise<Outcome>;
  apply(entry: Entry<Name>, step: HostStep): Outcome | Promise<Outcome>;
}

/** What one round trip is about to change, or one segment of its change sequence. */
export interface Payload {
  /** The task whose turn it is. */
  readonly entry: Entry;
  /** The tasks whose changes it makes. None if it only prepares or records them. */
  readonly entries: readonly Entry[];
  /** Edits that share a write are one change. */
  readonly changes: readonly TaskChange[];
}

/** The hooks of a feature for the tasks of one step on one host, in the order of their calls. All are optional. */
export interface TaskHooks {
  /** Around the step's list of tasks, and around each list within a task. Its result is false if the host has failed. */
  readonly list?: Wrapper<[step: HostStep], boolean>;
  /** Around each task's place in the list, also if it is not selected. Its result is reported. */
  readonly entry?: Wrapper<[entry: Entry, step: HostStep], TaskOutcome>;
  /** Around all attempts of a selected task or a handler. */
  readonly task?: Wrapper<[entry: Entry, step: HostStep], Outcome>;
  /** Throws if the task must fail. Called for each assessment, also in check mode. After the change, `entry.reply` is set. */
  check?(entry: Entry, assessment: Assessment, step: HostStep): void;
  /** Around a change and its verification. After waiting, call `step.answers.dropAfterChange()`, so that the task is probed again. */
  readonly turn?: Wrapper<[entry: Entry, step: HostStep], Outcome>;
  /** False skips the task. It has no changes if it only reads. A change that {@link TaskHooks.mayJoin} has allowed may already be made. */
  approve?(entry: Entry, assessment: Proposed, step: HostStep): boolean | Promise<boolean>;
  /** Whether the change may be sent with earlier ones, before its turn. It must be false if `approve` may refuse. */
  mayJoin?(task: Task, changes: readonly Change[]): boolean;
  /** Called in a task's turn, directly before its change is sent. No other host may get in between, so it is synchronous. */
  change?(entry: Entry, apply: Apply, step: HostStep): void;
  /** Returns a script that the host runs before the change. Check mode calls it too. */
  prelude?(task: Task, assessment: Assessment): Script | undefined;
  /** Adds to the scripts of a round trip; of later segments, only `recording` and `atExit` count. It is synchronous for the same reason. */
  payload?(options: ApplyOptions, payload: Payload, step: HostStep): ApplyOptions;
  /** Called when a result has been reported. */
  done?(task: Task, outcome: TaskOutcome): void;
  /** Around the function of `withResult`. Its result is the tasks that follow. */
  readonly followUp?: Wrapper<[task: Task, result: ScriptResult], readonly Task[]>;
}

/** The changes that a task is about to make. Only a task with a probe has `apply`. */
export type Proposed = Pick<Assessment, 'changes'> & Partial<Pick<Assessment, 'apply'>>;

/** The hooks of all features for a step, as the engine calls them. */
export interface StepHooks
  extends Required<
    Pick<TaskHooks, 'check' | 'approve' | 'mayJoin' | 'change' | 'prelude' | 'payload' | 'done'>
  > {
  list(step: HostStep, work: () => Promise<boolean>): Promise<boolean>;
  entry(entry: Entry, step: HostStep, work: () => Promise<TaskOutcome>): Promise<TaskOutcome>;
  task(entry: Entry, step: HostStep, work: () => Promise<Outcome>): Promise<Outcome>;
  turn(entry: Entry, step: HostStep, work: () => Promise<Outcome>): Promise<Outcome>;
  followUp(
    task: Task,
    result: ScriptResult,
    work: (task: Task, result: ScriptResult) => Promise<readonly Task[]>,
  ): Promise<readonly Task[]>;
}
