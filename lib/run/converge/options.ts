import type { Shell } from '../../host/session.ts';
import type { CallHost } from '../../model/call.ts';
import type { MarkingPlaybook } from '../../model/handler-notes.ts';
import type { CodedWarn } from '../../model/results/warning.ts';
import type { StrictCode } from '../../model/results/warning-codes.ts';
import type { ScriptResult, Task } from '../../model/task.ts';
import type { TaskOrigin } from '../../model/task-origin.ts';
import type { PendingChanges } from '../predict/pending-changes.ts';
import type { HostSources } from '../sources/host-sources.ts';
import type { Progress } from './progress.ts';
import type { SharedSteps } from './shared-steps.ts';

export interface ConvergeOptions {
  /** The shell of the host itself, or of the host that a task's `on` names. */
  shell(on: string | undefined): Shell;
  /** Whether the host has no login yet, so that only its own tasks may use its shell. */
  isLoginDeferred?(): boolean;
  /** Counter of all changes on that host in this run. */
  changes(on: string | undefined): number;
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
  /** False for a task that the tags exclude, or that is omitted. */
  readonly selected: (task: Task) => boolean;
  /** Why a task is omitted, if it is not because of tags. */
  readonly whyOmitted?: (task: Task) => string | undefined;
  /** Whether the run shows the texts of changes. */
  readonly hasDiffs?: boolean;
  /** The host on which a task runs. */
  readonly hostOf?: (task: Task) => CallHost;
  readonly originOf?: (task: Task, all: readonly Task[]) => TaskOrigin;
  /** Why no further task may start, because of another host. If there is a reason, the step stops. */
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
