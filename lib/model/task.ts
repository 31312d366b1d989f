import type { PlayError } from '../util/errors.ts';
import type { Script } from '../util/sh.ts';
import type { PositiveNumber } from '../util/shapes/scalars.ts';
import type { ObjectShape } from '../util/shapes/shape.ts';
import type { Reply } from '../util/shell/reply.ts';
import type { ChangedText } from '../util/text/diff.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import type { Keys } from '../validation/arguments/keys.ts';
import type { MarkRule } from '../validation/rules/warning.ts';
import type { WarningCode } from '../validation/rules/warning-codes.ts';
import type { VarsSchema } from '../validation/schema/schema.ts';
import type { StandardSchema } from '../validation/schema/standard-schema.ts';
import type { Call } from './call.ts';
import type { Environment } from './environment.ts';
import type { Fact, Probe } from './fact.ts';
import type { ConfirmedPart } from './flow/confirmation.ts';
import type { Retry } from './flow/retry.ts';
import type { Program } from './programs.ts';
import type { Pending } from './resources/pending.ts';
import type { Removable } from './resources/removable.ts';
import type { Resource, SideEffects } from './resources/resource.ts';
import type { ServerList } from './resources/server-list.ts';
import type { Undo } from './resources/undo.ts';
import type { TaskOrigin } from './task-origin.ts';

export type { Pending };

/** One difference between the actual and the wanted state. */
export interface Change {
  /** What differs, in one word: `content`, `mode`, `running`. */
  readonly what: string;
  /** The actual state, in a few words. Never a secret. */
  readonly from?: string | undefined;
  /** The wanted state. Never a secret. */
  readonly to?: string | undefined;
  /** The complete texts for `--diff`. Left out for secrets and binary content. */
  readonly text?: ChangedText | undefined;
}

/** A local file that is sent to the host before the apply script runs. */
export interface Upload {
  /** Absolute path on the controller. */
  readonly from: string;
  /** The hex sha256 that the file must have, on the controller and on the host. */
  readonly sha256: string;
  /** The script verifies what it makes of the file. Then `sha256` only names it. */
  readonly isVerifiedByScript?: true;
  /** Bytes that are made while they are sent, in place of the file. */
  readonly made?: {
    /** Their number. */
    readonly size: number;
    /** Makes them from the start, for each attempt. */
    chunks(): Iterable<Uint8Array>;
  };
}

/** @internal The bytes up to which the upload of a built-in type can be part of a change sequence. */
export const INLINE_UPLOAD_LIMIT = 256 * 1024;

/** The script that makes a change, and the files that it needs. */
export interface Apply {
  /** @internal The script may contain secrets as ordinary text, so stored hashes of it need a key. */
  readonly hasPlainSecrets?: boolean | undefined;
  readonly script: Script;
  /** For a script with a random part, such as a salt: the same script without that part, which saved plans compare instead. */
  readonly identity?: Script | undefined;
  /** When the script starts, each file is on the host at its {@link uploadedPath}, and its checksum was verified. */
  readonly uploads?: readonly Upload[];
  /** Replaces the fact's script directly after the change, so that it does not repeat a slow check of the script. */
  readonly probe?: Script;
  /**
   * For a script that restarts the host: how long that may take, in seconds. The run waits until the host has started again,
   * and connects again.
   */
  readonly restartSeconds?: number;
  /** @internal After the script, the run logs in to the host again. */
  readonly resetsConnection?: boolean;
  /**
   * @internal The same change in two scripts, if only the first can find out what a rollback must record. The first script gets
   * the uploads, and writes only temporary files. `listing` gets its output, and returns a probe, which may print
   * more than a change can. `finish` gets the probe's output.
   */
  readonly staged?:
    | {
        readonly script: Script;
        listing(stdout: string): Script;
        finish(stdout: string): { readonly script: Script; readonly undo: Undo };
      }
    | undefined;
  /** @internal Reads what only the script could find out from its output. */
  readonly report?: (stdout: string) => ApplyReport;
  /** With `expects`: lets one script make this change together with adjacent ones, so that a slow program starts only once. */
  readonly joint?: JointApply | undefined;
  /**
   * @internal A last step that the script omits if `$ts_play_postponed` is set, such as a reload. A later change of its type in the change
   * sequence then takes that step for both. `probe` verifies the change until then.
   */
  readonly postponable?: { readonly script: Script; readonly probe?: Script | undefined } | undefined;
}

/** @internal Additional changes that a script has made, and its warnings. */
export interface ApplyReport {
  /** The `what` of the predicted changes that were only an estimate of `changes`. */
  readonly replaces?: string;
  readonly changes: readonly Change[];
  readonly warnings: readonly string[];
}

/**
 * The part of a change in a script for many. That script follows the first change, and may stop at any item: the remaining tasks
 * then run their own scripts, which report the errors.
 */
export interface JointApply {
  /** What `script` needs to know about this change. */
  readonly item: unknown;
  /** @internal Precedes the script, and sets the task's environment. */
  readonly setup?: Script;
  /** @internal The host can't test what the task assumes, so only a joint script can make it after a related change. */
  readonly isRequired?: true;
  /** @internal The script tests all that `assumes` requires. */
  readonly testsAssumption?: true;
  /** With fewer changes after the first, the script saves nothing. Default 5. */
  readonly minimum?: number;
  /**
   * For changes that may reverse each other, or must not be tried twice: the script reports each reply in its turn.
   * Before an item it calls `may_begin || exit`. It prints the lines `found INDEX OUTPUT` once the probe has the planned answer,
   * `stderr INDEX LINE` and `apply INDEX CODE` for the change, and `left INDEX OUTPUT` once the probe has verified it.
   */
  readonly reportsReplies?: true;
  /**
   * @internal Set if the script makes all items at once; only items with the same text share it. The script can call
   * `begin_transaction` once the tasks can't fall back to their own scripts, `show_output <FILE` and `fail_item INDEX <FILE`.
   */
  readonly transaction?: string;
  /** @internal With `transaction`: the script that it stands for. A role may have wrapped that script in more code. */
  readonly replaces?: Script;
  /**
   * The same function for all that can be joined. The script must stop if an item is no longer as it was found, and verify
   * each before the next. It must pass the last, atomic step of each item, or of several, through `around`, in order.
   */
  script(
    items: readonly unknown[],
    around: (index: number | readonly number[], change: Script) => Script,
  ): Script;
}

/**
 * Returns the path at which a task's script finds an {@link Upload} on the host. Use the path unmodified: the engine
 * replaces it with a path in a private folder of the script's user, and removes the file afterwards.
 */
export function uploadedPath(upload: { readonly sha256: string }): string {
  return `/var/tmp/ts-play-${upload.sha256}`;
}

/**
 * A task type. Its functions are pure: only the engine does I/O.
 * `Want` is the type of the arguments, `State` that of the actual state, which the fact reads from the host.
 */
export interface TaskType<Want, State> {
  /** The type's name, as in `file`. */
  readonly name: string;
  /** The keys of its arguments, from `keysOf`. With them, a misspelt key is refused, and another unknown one breaks the rule `unknown-key`. */
  readonly keys?: Keys;
  /**
   * The schema of its arguments, written like the `vars` of a role: JSON Schema, or a library such as Zod. The arguments are then
   * converted and validated as for a built-in type, and get the schema's defaults. It replaces `keys`.
   */
  readonly argumentSchema?: VarsSchema | StandardSchema;
  /** @internal The generated equivalent of `argumentSchema` for a built-in type. */
  readonly argumentShape?: ObjectShape;
  /** True for an action: it has no state of its own, runs every time, and counts as changed. */
  readonly always?: true;
  /** For a type that changes nothing but waits for the wanted state: how long and how often to check. */
  wait?(want: Want): Wait;
  /** For a type whose script says by its result whether it has failed, or has changed something. */
  judge?(want: Want): Judge | undefined;
  /** @internal Whether the script's output must not be shown or recorded. */
  hasSecretOutput?(want: Want): boolean;
  /** @internal For a type with `always` whose program on the host decides what to change. It replaces the fact and the script. */
  call?(want: Want): Call<Change>;
  /** For a type whose change is a copy from the host to the controller. It is made after the script. */
  download?(want: Want): Download;
  /** The default title of a task, as in `file /etc/motd`. */
  title(want: Want): string;
  /** Replaces the default title in text output. */
  label?(want: Want): string | undefined;
  /** @internal How text output lists the task. */
  readonly logStyle?: Pick<Task, 'isAuxiliary' | 'isSelfExplanatory'>;
  /** What the task manages, by property. Two tasks of a play that want different values of one property are refused. */
  resources?(want: Want): readonly Resource[];
  /** What only the host's state tells: further resources, and properties after the change, such as the text of an edited file. */
  leaves?(state: State, want: Want): readonly Resource[];
  /**
   * What its change may do beside its resources. Check mode names the task in a note if that may change the result of
   * later tasks. `changes` is undefined if they are not known.
   */
  sideEffects?(want: Want, changes: readonly Change[] | undefined): SideEffects | undefined;
  /**
   * For desired states that only the host's state can compare, such as a service and its port: returns the state with what it needs to know
   * about the other tasks of its step. Throws if they contradict this one.
   * @param step returns the resources of the step's tasks for the host, in order, also its own. With `'all'`, it includes the tasks
   * that the run does not select.
   */
  beside?(state: State, want: Want, step: (which?: 'all') => readonly Resource[]): State;
  /** @internal Adds to the state what follows from the task's place in the playbook. */
  withOrigin?(state: State, want: Want, origin: () => TaskOrigin): State;
  /** Whether these changes notify the task's handlers. Default: all changes do. */
  notifies?(changes: readonly Change[]): boolean;
  /** What the user should know although the task succeeds, also in check mode. */
  warnings?(state: State, want: Want, /** @internal */ rule?: MarkRule): readonly string[];
  /**
   * For check mode: the state that the task would find after the earlier tasks, from `predicted`. Throws if that can't be
   * known. Without it, the task is ok if they would fulfil all its desired states, and is otherwise compared with the host.
   */
  predict?(state: State, want: Want, pending: readonly Pending[]): State;
  /**
   * @internal For check mode, if only the host can tell what these earlier tasks would cause: a fact with the state after them.
   * It replaces the type's own fact.
   */
  preview?(want: Want, pending: readonly Pending[]): Fact<State> | undefined;
  /** @internal For check mode: whether this earlier task makes the result of `diff` an estimate. */
  dependsOn?(earlier: Pending, want: Want, state: State): boolean;
  /**
   * The accounts that its changes need, as in `user app` or `group app`. Check mode fails if neither the host nor an earlier
   * task has them.
   */
  accounts?(want: Want): readonly string[];
  /** The programs that it needs and a host may lack. The task fails with the name of a missing one, also in check mode. */
  programs?(want: Want): readonly Program[];
  /**
   * Returns the arguments with `absolute` applied to every path on the controller. It resolves relative paths from the
   * directory of the file that calls the task type's function.
   */
  localPaths?(want: Want, absolute: (path: string) => string): Want;
  /** Throws an Error for invalid arguments. Called before any host is contacted. */
  validate?(want: Want): void;
  /** The fact that has the actual state. It is read before a change, and again after it. */
  fact(want: Want): Fact<State>;
  /**
   * The changes that are needed; empty if the host is in the wanted state. Throws if that state can't be reached.
   * `pending` is set only in check mode: the earlier tasks that would have changed something. Use it to predict the result
   * if possible. If `diff` throws instead, the engine reports the task as unknown.
   */
  diff(state: State, want: Want, pending: readonly Pending[]): readonly Change[];
  /**
   * A fact with the further changes that these would cause, such as packages that a conflict removes. It is read only if
   * something differs, so it may be slow. They are reported and given to `apply` with the others. If its `parse` throws, check
   * mode fails, and a run tries the change anyway.
   */
  consequences?(
    want: Want,
    changes: readonly Change[],
    state: State,
    pending: readonly Pending[],
  ): Consequences<readonly Change[]> | undefined;
  /**
   * The state after these changes. Check mode gives it to later tasks of the type that read the same fact, such as two tasks for
   * lines of one file. Without it, they are compared with the state before the change.
   */
  after?(state: State, want: Want, changes: readonly Change[]): State;
  /**
   * Returns the script that makes exactly these changes. It runs in `sh` with `set -eu`. It must be safe to run again after an
   * interruption, and must end only when the changes have taken effect.
   */
  apply(want: Want, changes: readonly Change[], state: State): Script | Apply;
  /**
   * What the host must record before the change, for `ts-play undo` and `confirmed`. A type whose resources are all files needs
   * none. Without it, undo lists any other change as one that it can't take back.
   */
  undo?(want: Want, state: State): Undo;
  /** Lets `pruned` remove the task's first resource. */
  removal?(want: Want): {
    /** The host stores it. It must be safe to repeat. A line `warning: TEXT` in its output becomes a warning. */
    readonly script: Script;
    /** Ends the access to an account. It runs before all removals of the block. Its failure only warns, so `script` must repeat it. */
    readonly lock?: Script | undefined;
    /** `maxRemoved` counts the resources of each kind separately. Default: one kind for all custom types. */
    readonly kind?: string | undefined;
    /** The state after the script, in a few words. Default: `absent`. */
    readonly result?: string | undefined;
    /** For a task with several resources that can leave separately: one entry for each of its first resources, in place of `script`. */
    readonly parts?:
      | readonly { readonly script: Script; readonly localId?: string | undefined }[]
      | undefined;
    /** For resources that can overlap: a removal of the same `kind` gets this text as an argument while the task exists, and can spare what the task manages. */
    readonly claim?: string | undefined;
    /** Removes the resource even if the task has never changed it, as `adopt` does for a block. */
    readonly adopt?: boolean | undefined;
    /**
     * For a resource whose id has a server's address: its id within that server, and a script that prints the server's identity.
     * The resource stays if a task of the same `kind` manages it through another address.
     */
    readonly server?:
      | {
          readonly localId: string;
          readonly identify: Script;
          /** With a list and a `lock`, a block also locks an account that it has not created. */
          readonly list?: ServerList<Task> | undefined;
        }
      | undefined;
    /** Gets the state before a change, and so tells whether the task creates the resource. */
    exists(state: State): boolean;
  };
  /**
   * Lets adjacent changes share a round trip, because the host can verify each before it begins the next. The returned function gets
   * the state before the change. Its result must hold only in the wanted state; without one, the change is sent alone.
   */
  expects?(want: Want): ((state: State) => Expectation | undefined) | undefined;
  /**
   * With `expects`: lets the change follow one that alters its state, as a key follows its user. `state` comes from `predict` or
   * `after`, and `found` from the host. The result must hold only where the task needs the script of `apply` for that state.
   */
  assumes?(
    want: Want,
    state: State,
    found: State,
    /** @internal */ changes?: readonly Change[],
  ): Expectation | undefined;
  /** @internal With `assumes`: the paths that its state depends on, although it does not manage them. */
  reads?(want: Want): readonly string[];
  /** @internal Lets a task leave its change to the script of the next task, if both have the same key and the same fact. */
  readonly deferral?:
    | {
        key(want: Want): string | undefined;
        /** The state after the change, for which `apply` also makes this change. Undefined if it can't be deferred. */
        after(state: State, want: Want): State | undefined;
      }
    | undefined;
}

/**
 * A condition on the output of a fact that ends with 0, which the host tests: a pattern of the shell's `case`, or a read-only
 * script that gets the output as `$answer`, and succeeds if the condition holds.
 */
export type Expectation =
  | Script
  | {
      readonly test: Script;
      /**
       * For `assumes`: an item that makes the same test, and changes nothing. With it, the task can be part of a joint script,
       * also among other types. Its `undo` then reads the state before all these changes.
       */
      readonly joint?: JointApply | undefined;
    };

/** The fact with the further changes that a task would cause. */
export interface Consequences<T> extends Fact<T> {
  /**
   * Holds for its output only if there are none, so that the host can test it in a change sequence. A joint script must
   * make sure of that itself. `always` is for a fact that can only reject the change, which a run does not read.
   */
  readonly none?: Expectation | 'always' | undefined;
}

/** A task type of the library itself. */
export interface BuiltInType<Want, State> extends TaskType<Want, State> {
  /**
   * The `removal` of a built-in type. Its records name a task instead of a script, so that a removal has a state check and `undo`.
   * @param name the name of the task's line, or else of its first resource
   */
  builtInRemoval?(want: Want, name: string, as: string | undefined): readonly Removable<State>[] | undefined;
}

/** How the result of a change's script counts. */
export interface Judge {
  /** Returns the error in one clause, or undefined for success. Default: the exit code must be 0. */
  readonly failure?: ((reply: Reply) => string | undefined) | undefined;
  /** The script counts as a change if its exit code is 0, and else fails. So it can be part of a change sequence. */
  readonly followsExitCode?: boolean;
  /** Whether the script has changed something; `false` for one that never does. Default: it has. */
  readonly hasChanged?: false | ((reply: Reply) => boolean) | undefined;
  /** @internal For check mode, with `hasChanged`: the changes that are certain, and why there may be more. */
  known?(changes: readonly Change[]): { readonly changes: readonly Change[]; readonly reason: string };
}

/** A file of the host that is copied to the controller. */
export interface Download {
  /** Absolute path on the host. */
  readonly path: string;
  /** Absolute path on the controller. */
  readonly to: string;
}

/** How long a task waits for its wanted state, and how often it checks. In seconds. */
export interface Wait {
  readonly within: number;
  readonly every: number;
  /** Advice to show after a timeout. */
  readonly next?: string | undefined;
}

/** Options that every task takes in addition to its arguments. */
export interface TaskOptions {
  /** The task's name in the output. */
  readonly title?: string;
  /**
   * Handlers to run if this task changes something. They run at the end of the step, or before a waiting task such as
   * `until`. A `false` entry is ignored: `notify: isLive && restart('app')`.
   */
  readonly notify?: Handler | readonly Handler[];
  /** Tags that `--tags` and `--skip-tags` can select. */
  readonly tags?: readonly string[];
  /** The user who runs the task, like `become_user`. Default: the play's user. */
  readonly as?: string;
  /**
   * `false` runs the task as the login user, and `true` runs it with privilege escalation.
   * Default: the setting of the block or play.
   */
  readonly become?: boolean;
  /** Environment variables, like Ansible's `environment`. They override the variables of the task's blocks and play. */
  readonly env?: Environment | undefined;
  /**
   * A lock name. Tasks with the same lock name run on one host at a time. A failure on one host keeps these tasks from
   * starting on the other hosts.
   */
  readonly oneAtATime?: string;
  /** How many seconds the task may take to apply its change. Default 600. */
  readonly timeLimit?: PositiveNumber;
  /** If the task fails, try again. Tasks are not retried in check mode. */
  readonly retry?: Retry;
  /**
   * If the task fails, report it as `ignored` and continue with the next task. If the failed task had started to change
   * the host, its handlers still run. A lost connection is not ignored.
   */
  readonly ignoreFailure?: boolean;
  /**
   * Run the task on this host of the inventory instead, like Ansible's `delegate_to`. The result is reported for the
   * original host. Its handlers run on the host that it changes.
   */
  readonly on?: string;
  /**
   * Run the task on one host, like `run_once`. ts-play picks the first host of the play, skipping hosts that failed
   * before the current step.
   */
  readonly once?: boolean;
}

type NestedTasks = readonly (Task | false | 0 | '' | NestedTasks)[];

/** A handler that is a list of tasks. It stays pending until all of them have succeeded, so they must be safe to repeat. */
export interface TaskHandler extends Pick<Handler, 'name' | 'oneAtATime'> {
  readonly tasks: NestedTasks;
}

/** The result of `condition && handler`. */
type OptionalHandler = Handler | TaskHandler | false | 0 | '' | null | undefined;

/** The options as a task's function takes them: a handler may have a condition. */
export interface WrittenTaskOptions extends Omit<TaskOptions, 'notify'> {
  readonly notify?: OptionalHandler | readonly OptionalHandler[];
}

/** The second argument of a task's function. */
export type GivenTaskOptions = WithUndefined<WrittenTaskOptions>;

/** The part of a block that contains a task. */
export interface BlockPart {
  /** Identifies the block. */
  readonly block: symbol;
  readonly part: 'tasks' | 'rescue' | 'always';
  /** @internal The block only marks its tasks, so they may share a round trip with their neighbors. */
  readonly isMark?: true;
  /** @internal The options that the tasks of the block inherit. */
  readonly inherited?: Pick<TaskOptions, 'env' | 'become'>;
}

/** How a task has ended. Without a script, because nothing had to change, `code` is 0 and the output is empty. */
export interface ScriptResult extends Reply {
  readonly changed: boolean;
  /** True only for a task with `ignoreFailure`: after another failure, the host does not continue. */
  readonly failed: boolean;
}

/** @internal The files and directories on the controller that a task reads. */
export interface TaskSources {
  /** Absolute paths. For a missing source, all paths at which it is searched. */
  readonly paths: readonly string[];
  /** Why a source could not be read. The task can't run until `reread` succeeds. */
  readonly error?: PlayError | undefined;
  readonly isTemplate?: boolean;
  /** Creates the task again from the current files. */
  reread(): Task;
}

/** A task type with its arguments. */
export interface Task {
  readonly type: string;
  readonly title: string;
  /** Replaces the title in text output. */
  readonly label?: string | undefined;
  readonly always: boolean;
  /** Set for a task that waits. It is never applied. */
  readonly wait?: Wait | undefined;
  /** Set if the result of its script needs more than the exit code. */
  readonly judge?: Judge | undefined;
  /** @internal Whether the script's output must not be shown or recorded. */
  readonly hasSecretOutput?: boolean | undefined;
  /** @internal Set for a task whose program on the host decides what to change. */
  readonly call?: Call<Change> | undefined;
  /** Set for a task that copies a file to the controller. */
  readonly download?: Download | undefined;
  /** Whether the pending handlers of the earlier tasks of its step run before it. */
  readonly flushesHandlers?: boolean;
  /** @internal Returns a check that runs directly after this task if handlers are pending, because they may break its result. */
  afterHandlers?(task: Task): Task;
  readonly options: TaskOptions;
  /** @internal Set for a task that reads files on the controller. */
  readonly sources?: TaskSources | undefined;
  /** @internal For a task with `once`: the code that has created it, which identifies it on all hosts. */
  readonly callSite?: string | undefined;
  /** Warnings about unknown keys. */
  readonly warnings?: readonly string[];
  /** @internal The arguments and the default title, to search them for unset variables. */
  given?(): unknown;
  /** @internal For a task that needs no host: returns the text to show, or throws. In a rescue, it gets the error that is being handled. */
  say?(rescued?: PlayError): string;
  /** @internal Runs on the host directly before the task's change, as the play's user. If it fails, the change is not made. */
  prelude?(): Script;
  /**
   * @internal With `warning`, the task's change starts a temporary state. A later task with the same `id` and no `warning` ends it.
   * A run that stops in between shows the warning.
   */
  readonly temporary?: { readonly id: string; readonly warning?: string };
  /** @internal The task only prepares, records or ends another task's change, so text output lists it only with `-v`. */
  readonly isAuxiliary?: boolean;
  /** The task belongs to the restart or reload of this host. `drift` lists it only if the role finds no other difference there. */
  readonly followUpFor?: string;
  /** @internal The title states the whole change, so text output does not describe the change again. */
  readonly isSelfExplanatory?: boolean;
  /** @internal From `withResult`: returns the tasks that run next. */
  continuation?(result: ScriptResult): unknown;
  /** @internal For a task that a continuation has returned: the titles of the continuations, outermost first. */
  readonly follows?: readonly string[];
  /** @internal The unset secrets that were read to create it. */
  readonly unsetSecrets?: readonly unknown[];
  /** The blocks that contain the task, outermost first. */
  readonly blocks?: readonly BlockPart[];
  /** @internal Its place in `confirmed`. */
  readonly confirmed?: ConfirmedPart;
  /** Whether its assessment has `undo`. */
  readonly hasUndo?: boolean;
  readonly resources?: readonly Resource[] | undefined;
  /** Set if its change may do more than its resources say. */
  readonly sideEffects?: ((changes: readonly Change[] | undefined) => SideEffects | undefined) | undefined;
  /** Whether its assessment includes what earlier tasks would do to its resources. */
  readonly predicts?: boolean;
  /** Whether the host can verify its change, with the assessment's `expected`. */
  readonly isVerifiable?: boolean;
  /** @internal Whether its assessments have `assumed`. */
  readonly canAssume?: boolean;
  /** @internal The `reads` of its type. */
  readonly reads?: readonly string[] | undefined;
  /** @internal The `key` of its type's `deferral`. */
  readonly deferralKey?: (() => string | undefined) | undefined;
  /** The accounts that its changes need, as in `user app`. */
  readonly accounts?: readonly string[] | undefined;
  /** The script that reads its state. */
  readonly probe: Probe;
  /** @internal The `preview` of its type. */
  readonly preview?: ((pending: readonly Pending[]) => Fact<Predicted> | undefined) | undefined;
  /**
   * Determines the changes from the output of the probe. Throws if the output can't be parsed.
   * @param predicted replaces what the probe has read: the result of `after` of an earlier assessment
   * @param step returns the resources of all tasks of its step
   */
  assess(
    reply: Reply,
    pending: readonly Pending[],
    predicted?: Predicted,
    step?: (which?: 'all') => readonly Resource[],
    /** @internal */ origin?: () => TaskOrigin,
  ): Assessment;
}

/** A task whose result for `withResult` also has `data`. */
export interface TaskWithData<Data> extends Task {
  /** Only a type: it is never set. */
  readonly dataType?: Data;
  /** Tells it from other tasks. */
  readonly hasData: true;
}

/** A `command` or an `action` with `secret: true`. `withResult` gets its output as secrets. */
export interface SecretTask extends Task {
  readonly hasSecretOutput: true;
}

/** A state that check mode predicts. Only tasks of the type that made it can read it. */
export interface Predicted {
  readonly state: unknown;
}

/** The changes that a task needs, and how to make them. */
export interface Assessment {
  /** The arguments of the task. */
  readonly want?: unknown;
  /** The state that the changes start from, in the form that the task type reads. */
  readonly state: unknown;
  readonly changes: readonly Change[];
  /** False if these changes notify no handler. */
  readonly notifies?: boolean | undefined;
  /** What the user should know although the task succeeds. */
  readonly warnings?: readonly string[] | undefined;
  /** @internal The codes of the warnings that have a specific code. */
  readonly rules?: ReadonlyMap<string, WarningCode> | undefined;
  /** @internal The titles of the earlier tasks that make the changes an estimate. */
  readonly dependsOn?: readonly string[] | undefined;
  /** Returns a fact that completes this assessment with what the changes would cause. */
  consequences?(): Consequences<Assessment> | undefined;
  /** Returns the state after the changes, if the task type can predict it. */
  after?(): Predicted | undefined;
  /** @internal Returns the state for the next task, whose script then also makes these changes. */
  deferred?(): Predicted | undefined;
  /** Returns all that is known of the task's resources after the changes. */
  leaves?(): readonly Resource[];
  /** Returns the condition on the output of the probe after the changes. */
  expected?(): Expectation | undefined;
  /** @internal For a predicted state: returns the condition on the output of the probe before the changes. */
  assumed?(): Expectation | undefined;
  /** Returns what must be recorded before the changes, if the task type says that. */
  undo?(): Undo | undefined;
  /** @internal For a handler: returns the script that removes its markers. */
  discard?(): Script;
  /** Returns the script that makes exactly these changes. */
  apply(): Apply;
}

/**
 * Something to run once after changes, such as a reload. It is pending from just before the first change that notifies it
 * until it succeeds. A marker file on the host keeps this across runs.
 */
export interface Handler {
  /** Its name in the output. */
  readonly name: string;
  /** What it runs. */
  readonly script: Script;
  /** What runs instead after its tasks were taken back. Default: its script. */
  readonly afterUndo?: Script;
  /** For a task type that wraps its handler: where other tasks of the step notify the original `script` under this name, `by` runs instead. */
  readonly replaces?: { readonly script: Script; readonly by: Script };
  /** What it does, so that check mode can predict later tasks. */
  readonly resources?: readonly Resource[];
  /** How many seconds it may take. */
  readonly timeLimit?: number;
  /**
   * Handlers with the same key run on one host at a time. If one fails, the others fail in this run without being started, and
   * stay pending. In later runs, they wait until it has succeeded on that host. So a bad restart takes down only one host.
   */
  readonly oneAtATime?: string;
}

/** A change that is about to be sent to a host. */
export interface TaskChange {
  readonly task: Task;
  readonly assessment: Assessment;
  readonly apply: Apply;
  /** @internal For a write that several edits share: their own tasks. */
  readonly edits?: readonly Pick<TaskChange, 'task' | 'assessment'>[];
}
