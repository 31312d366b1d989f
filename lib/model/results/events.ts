import type { ErrorCode, Impact, Kind } from '../../util/errors.ts';
import type { GateMoment } from '../flow/gate.ts';
import type { RecordPlace } from '../resources/undo.ts';
import type { Change } from '../task.ts';

/** An error in an event: plain data without secrets. */
export interface EventError {
  readonly kind: Kind;
  /** Missing only in the journals of releases before 0.2.2. */
  readonly code?: ErrorCode | undefined;
  /** Set if the task knows what its failure has done. */
  readonly impact?: Impact | undefined;
  readonly what: string;
  readonly where?: string | undefined;
  /** The line of the file at that place, and below it a caret. Values that may be secret are masked. */
  readonly source?: string | undefined;
  /** The file and line that built the failed task, as in `/srv/shop/site.ts:12`. */
  readonly builtAt?: string | undefined;
  readonly why?: string | undefined;
  readonly next?: string | undefined;
}

/** One reason why a run failed: plain data without secrets. */
export interface RunError extends EventError {
  readonly host?: string | undefined;
  readonly task?: string | undefined;
}

/**
 * How a task ended on a host. Check mode has `would change` instead of `changed`, and `unknown` if the result depends on
 * an earlier change that was not made. `ignored` and `rescued` are failures after which the host continues: because of the
 * task's `ignoreFailure`, or with the `rescue` of its block.
 */
export type Status =
  'ok' | 'changed' | 'would change' | 'unknown' | 'failed' | 'ignored' | 'rescued' | 'skipped';

/** The reason of a task that is skipped because of a failure. */
export const AFTER_FAILURE = 'an earlier task failed';

/** The reason of a task with `once` that a resumed run skips. */
export const FINISHED_ONCE = 'an earlier run finished it on another host';

/** The same for a single task of a role that has failed. */
export const PERFORMED_ONCE = 'an earlier run performed it';

/** In the progress of a run, this name stands for the host that has run a role's tasks with `once`. */
export const ONCE_HOST = '';

/** Begins the reason of a task that `drift` skips, although the host may differ. */
export const NOT_CHECKED = 'not checked: ';

/** Whether `drift` could not compare the task with its host. */
export function isUnchecked({
  status,
  reason = '',
}: {
  status: Status;
  reason?: string | undefined;
}): boolean {
  return (
    ['ignored', 'rescued'].includes(status) || reason === AFTER_FAILURE || reason.startsWith(NOT_CHECKED)
  );
}

/** Counts for one host over the whole run. `roundTrips` counts the commands sent to it after connecting. */
export interface HostRecap {
  readonly ok: number;
  /** In check mode: tasks that would change something. */
  readonly changed: number;
  readonly unknown: number;
  readonly failed: number;
  /** Tasks that failed, but have `ignoreFailure`. */
  readonly ignored: number;
  /** Tasks that failed in a block with `rescue`. */
  readonly rescued: number;
  /** 1 when the host could not be reached or was lost. */
  readonly unreachable: number;
  readonly skipped: number;
  readonly roundTrips: number;
}

/**
 * How a run ended for a host. `unfinished`: the host began its tasks, but the run stopped early or ran the play's `undo` tasks.
 * In check mode, `changed` means that a task would change the host, and `unknown` that a task cannot be predicted.
 */
export type HostOutcome =
  'ok' | 'changed' | 'unknown' | 'failed' | 'unreachable' | 'unfinished' | 'not started';

/** The counts and the outcome of one host. */
export interface HostResult extends HostRecap {
  /** Missing only in the journals of releases before 0.2.2. */
  readonly outcome?: HostOutcome | undefined;
}

/** One task on one host. `id` is unique in the run. */
export interface TaskRef {
  readonly id: string;
  readonly play: string;
  readonly role: string;
  /** The name of its step, if that has one. */
  readonly step?: string | undefined;
  readonly host: string;
  readonly task: string;
  /** The text output shows this instead of `task`. Its wording may change in any release. */
  readonly label?: string | undefined;
}

/** The progress of an upload, in bytes. */
export interface Transfer {
  readonly sent: number;
  readonly total: number;
}

/** What a predicted change rests on. Each value is a hash. */
export interface Basis {
  /** The address of the host. */
  readonly address: string;
  /** The state that the change starts from. */
  readonly state: string;
  /** The script that would make the change, its user and its uploads. */
  readonly script: string;
  /** @internal Only within `apply`: the desired state, which must stay the same even if the starting state does not. */
  readonly goal?: string | undefined;
  /** For a script with secrets, whose values the other hashes leave out. Empty if the run has no key. */
  readonly secrets?: {
    /** Tells one key from another. */
    readonly key?: string;
    /** The state and the script with their secrets, hashed with the key. */
    readonly state?: string;
    readonly script?: string;
  };
}

/** What check mode adds to a task that would or might change its host. */
export interface TaskReview {
  /** The default title of a task that has its own, as in `file /etc/motd`. */
  readonly subject?: string;
  /** The task's goal is to remove something. */
  readonly removes?: boolean;
  /** `undo` would not reverse the change, or not all of it. */
  readonly irreversible?: boolean;
  /** The change replaces or removes files, and the setting `undo` disables their copies. */
  readonly unrecorded?: boolean;
  /** A run would execute the task, which has `changedWhen: false`. */
  readonly unreported?: boolean;
  /** Numbers the different arguments and old or new contents of the tasks with one title, including secret ones. Default 0. */
  readonly variant?: number;
}

/** Everything that happens in a run, in order. Reporters receive only these events. Durations are in milliseconds. */
export type RunEvent =
  | {
      readonly type: 'run';
      readonly playbook: string;
      readonly check: boolean;
      readonly plays: readonly { readonly play: string; readonly hosts: readonly string[] }[];
    }
  | {
      readonly type: 'play';
      readonly play: string;
      readonly hosts: readonly string[];
      /** The play has the option `always`. */
      readonly always?: boolean;
    }
  | { readonly type: 'connecting'; readonly host: string }
  | { readonly type: 'connected'; readonly host: string; readonly durationMs: number }
  | { readonly type: 'unreachable'; readonly host: string; readonly error: EventError }
  /** A host has not answered a query for ten seconds. The event is repeated with `hasEnded` when the query ends. */
  | {
      readonly type: 'slow-query';
      readonly host: string;
      readonly fact: string;
      readonly durationMs: number;
      readonly hasEnded: boolean;
    }
  /** A gate was checked. It holds if `reasons` is empty. */
  | {
      readonly type: 'gate';
      readonly play: string;
      readonly gate: string;
      readonly moment: GateMoment;
      readonly reasons: readonly string[];
      /** The code of the resulting error. Default `gate-failed`. */
      readonly code?: ErrorCode;
      readonly durationMs: number;
    }
  /** A report of a role: text for people, data for programs. */
  | {
      readonly type: 'report';
      readonly play: string;
      readonly role: string;
      readonly title: string;
      readonly text: string;
      readonly data: unknown;
      /** The text states the role's result, including why its tasks fail. */
      readonly isOutcome?: boolean;
    }
  | {
      readonly type: 'warning';
      /** The stable name of the warning's kind, such as `unknown-group`. Missing in the journals of releases before 0.2.2. */
      readonly code?: string | undefined;
      readonly host?: string | undefined;
      readonly text: string;
      readonly play?: string;
      readonly pending?: readonly string[];
    }
  /** A host begins a role or the next step of it. `tasks` has the titles of the step's tasks. */
  | {
      readonly type: 'role';
      readonly play: string;
      readonly role: string;
      readonly step?: string | undefined;
      readonly host: string;
      readonly tasks: readonly string[];
    }
  /** A task begins to change the host. Tasks that change nothing have no `applying` event. */
  | ({
      readonly type: 'applying';
      /** Only for the first change of a step on a host: where `ts-play undo` finds its records. */
      readonly record?: RecordPlace;
    } & TaskRef)
  /** That change ended, but the `task` event comes later: a handler ran before a wait and may have to run again. */
  | ({ readonly type: 'applied' } & TaskRef)
  /** A line that the apply printed, without secrets. With `transfer`, it is the progress bar of a large upload. */
  | ({
      readonly type: 'output';
      readonly stream: 'stdout' | 'stderr';
      readonly line: string;
      readonly transfer?: Transfer;
    } & TaskRef)
  /** Only with the option `scripts`: a script that ran on a host, and its raw output. Secrets are shown as `***`. */
  | {
      readonly type: 'script';
      readonly host: string;
      /** The user that ran it, if it is not the play's. */
      readonly as?: string | undefined;
      readonly script: string;
      /** Missing when the script did not end. */
      readonly code?: number | undefined;
      readonly stdout: string;
      readonly stderr: string;
    }
  | ({
      readonly type: 'task';
      readonly status: Status;
      readonly changes: readonly Change[];
      /** Unified diff, with the option `diff`. Missing for secrets. */
      readonly diff?: string | undefined;
      /** With the option `diffScripts`: the scripts and arguments that the task would send, as text. */
      readonly preview?: string | undefined;
      /** In check mode: what the title and the changes do not say. */
      readonly review?: TaskReview | undefined;
      /** In a plan: a keyed hash of the task's arguments. */
      readonly inputs?: string | undefined;
      readonly error?: EventError | undefined;
      /** Why the status is `skipped` or `unknown`. For a change of `command`, the message of its guard. */
      readonly reason?: string | undefined;
      /** In check mode: the titles of earlier tasks whose effects are not predicted, and may change this result. */
      readonly dependsOn?: readonly string[] | undefined;
      /** When a plan is applied: the plan could not predict this change. */
      readonly unplanned?: boolean | undefined;
      /** The task only prepares, records or ends another task's change. Text output lists it only with `-v`. */
      readonly auxiliary?: boolean | undefined;
      /** Only in `drift`: the task is a handler, or part of a restart or reload, that follows the changes of this host. */
      readonly followUpFor?: string | undefined;
      /** The title states the whole change. Text output omits `changes`. */
      readonly selfExplanatory?: boolean | undefined;
      /** For a change: the task is a handler with tasks, or one of these tasks. */
      readonly inHandler?: boolean | undefined;
      /** Ansible's notified handlers that have not run on the host in this play. The last event with this field counts. */
      readonly pending?: readonly string[];
      /** The task has the option `once`. */
      readonly once?: boolean | undefined;
      /** For a change in a playbook that has a play with `always`: an opaque id of the managed state. Empty for a handler. */
      readonly stateId?: string | undefined;
      /** With the option `basis`, for `would change` and `unknown`. */
      readonly basis?: Basis | undefined;
      /** The exit code of the task's script, or of an ad hoc command. Missing if none ran, or if it did not end. */
      readonly code?: number | undefined;
      readonly durationMs: number;
    } & TaskRef)
  /** The role ended on the host. */
  | {
      readonly type: 'role-end';
      readonly play: string;
      readonly role: string;
      readonly host: string;
      readonly ok: boolean;
      /** With the option `hashKey`: the identities of the role's changes, with those of the run that this one resumes. */
      readonly made?: readonly string[];
      readonly pending?: readonly string[];
    }
  /** The host was removed from the play because something other than a task failed, such as a fact or a step. */
  | { readonly type: 'host-failed'; readonly play: string; readonly host: string; readonly error: EventError }
  | {
      readonly type: 'play-end';
      readonly play: string;
      /** Hosts that have not failed, but did not run all steps because too many others failed. */
      readonly unfinished?: readonly string[];
      /** The hosts of the batches that did not start because the play stopped. */
      readonly unstarted?: readonly string[];
    }
  /** An error, not Ctrl-C, stopped the whole run. The recap comes next. */
  | { readonly type: 'error'; readonly host?: string | undefined; readonly error: EventError }
  | {
      readonly type: 'recap';
      readonly exitCode: number;
      readonly durationMs: number;
      readonly hosts: Readonly<Record<string, HostResult>>;
      /** Why the exit code is not 0. Missing in the journals of releases before 0.2.2. */
      readonly errors?: readonly RunError[] | undefined;
      /** The tasks that were being applied when the run was interrupted. */
      readonly interrupted?: readonly TaskRef[] | undefined;
    };

/** Called with every event of a run, in order. The run waits until it returns. */
export type Listener = (event: RunEvent) => void;

/** The title of the task that ends a step in which the records of `pruned` have changed. */
export const RECORDS_UPDATE = 'update the list of managed resources';

/** Whether a task has only kept these records. That is no change of the user's, so nothing counts it. */
export function isRecordsUpdate({ auxiliary, task }: Extract<RunEvent, { type: 'task' }>): boolean {
  return auxiliary === true && task === RECORDS_UPDATE;
}

/** The number of tasks with each status. What would change counts as changed. */
export type TaskCounts = Record<Exclude<Status, 'would change'>, number>;

/** Adds the result of a task to the counts. */
export function countTask(counts: TaskCounts, task: Extract<RunEvent, { type: 'task' }>): void {
  if (task.auxiliary && isRecordsUpdate(task)) return;
  counts[task.status === 'would change' ? 'changed' : task.status] += 1;
}

/** Whether the run starts again with this event. It has changed nothing, and its earlier results no longer count. */
export function isRestart(event: RunEvent): boolean {
  return event.type === 'warning' && event.code === 'host-changed';
}
