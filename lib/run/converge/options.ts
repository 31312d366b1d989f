import type { Shell } from '../../host/session.ts';
import type { CallHost } from '../../model/call.ts';
import type { MarkingPlaybook } from '../../model/handler-notes.ts';
import type { ScriptResult, Task } from '../../model/task.ts';
import type { TaskOrigin } from '../../model/task-origin.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';
import type { StrictCode } from '../../validation/rules/warning-codes.ts';
import type { PendingChanges } from '../predict/pending-changes.ts';
import type { HostSources } from '../sources/host-sources.ts';
import type { Progress } from './progress.ts';
import type { SharedSteps } from './shared-steps.ts';

/** The hosts that a step's tasks reach. `on` is undefined for its own host. */
export interface StepHosts {
  shell(on: string | undefined): Shell;
  /** Whether the host has no login yet, so that only its own tasks may use its shell. */
  isLoginDeferred?(): boolean;
  /** Counter of all changes on that host in this run. */
  changes(on: string | undefined): number;
}

/** What one host's step needs of its run. */
export interface ConvergeOptions {
  readonly hosts: StepHosts;
  readonly host: string;
  /** The name of the playbook, if it has one. */
  readonly playbook?: MarkingPlaybook | undefined;
  readonly check: boolean;
  readonly shared: SharedSteps;
  readonly sources?: HostSources | undefined;
  /** The changes that check mode predicted for a host, with those of other hosts' tasks, other roles and other plays. */
  pendingChanges(on: string | undefined): PendingChanges;
  /** Whether the tasks are from a self-contained role. */
  readonly isSelfContained?: boolean;
  /** Why a task is not selected; undefined if it is. */
  whySkipped(task: Task): string | undefined;
  /** What the script of a call needs to know: whether the run shows diffs, and the host on which the task runs. */
  readonly callContext?: (task: Task) => { readonly hasDiffs: boolean; readonly host: CallHost };
  readonly originOf?: (task: Task, all: readonly Task[]) => TaskOrigin;
  /** Why no further task may start, because of another host. If there is a reason, the step stops. Undefined if none can stop it. */
  readonly whyStop?: (() => string | undefined) | undefined;
  /** The tasks that `withResult` makes of a task's result, followed by their new handlers. */
  readonly after?: (task: Task, result: ScriptResult, all: readonly Task[]) => Promise<readonly Task[]>;
  readonly onInsert?: (tasks: readonly Task[]) => void;
  readonly progressOf: (task: Task) => Progress;
  readonly warn: CodedWarn;
  /** Whether this rule fails the task that raises it. */
  isFatal(code: StrictCode): boolean;
  readonly signal?: AbortSignal | undefined;
}
