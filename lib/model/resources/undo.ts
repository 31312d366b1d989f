import type { Script } from '../../util/sh.ts';
import type { Resource } from './resource.ts';

/** What the host records before a change, so that `ts-play undo` and `confirmed` can take it back. */
export interface Undo {
  /** The paths that the change touches. Default: the task's resources of the kind `file`. */
  readonly files?: readonly Resource[] | undefined;
  /**
   * Prints the physical paths below these directories that belong to other programs, one per line. A rollback leaves them alone. It runs
   * before and after the change, with `before` or `after` as `$1`, and the directory as `$2`.
   */
  readonly unmanaged?: Script | undefined;
  /** All else that it changes. They are restored in this order, after the paths. */
  readonly values?: readonly Restorable[] | undefined;
  /** The change has further effects that nothing restores, so `undo` lists it as not covered. */
  readonly isPartial?: boolean | undefined;
  /** For a change that makes a program load its files, such as a restart: this runs like a handler after earlier changes were restored. */
  readonly repeat?:
    | {
        readonly name: string;
        readonly script: Script;
        /** @internal It also runs after the task's own values were restored, because it completes their `restore` scripts. */
        readonly completesValues?: true;
      }
    | undefined;
  /**
   * With `repeat`, which then also follows the task's own `values`: this runs after all handlers. If it fails, so does the
   * rollback.
   */
  readonly check?: { readonly name: string; readonly script: Script } | undefined;
}

/** A part of a host's state that is no file. Its scripts are stored on the host, and must work without the controller. */
export interface Restorable {
  /** Which one it is, for people: `the crontab of app`. */
  readonly name: string;
  /** Prints the state, always in the same way. It must be read-only, and end with exit code 0. */
  readonly read: Script;
  /** For values that one script can read faster than one script each. */
  readonly joint?: JointRead | undefined;
  /** Sets the state. Its stdin has what `read` printed before the change. It runs with `set -eu`. */
  readonly restore: Script;
}

/** The part of a value in a script that reads many. If that script fails, each `read` runs. */
export interface JointRead {
  /** What `script` needs to know about this value. */
  readonly item: unknown;
  /** The same function for all that can be joined. For each item, it must pass `record` a command with the output of its `read`. */
  script(items: readonly unknown[], record: (index: number, print: Script) => Script): Script;
}

/** Where a run has recorded its changes. */
export interface RecordPlace {
  /** The name of the run's records on all hosts. */
  readonly id: string;
  readonly host: string;
  /** The user who owns them, unless that is the login user. */
  readonly become?: string | undefined;
  /** Whether the step has a handler that is a list of tasks, which `undo` takes from the playbook. */
  readonly hasTaskHandlers?: boolean | undefined;
  /** Whether a play of the run has `serial` or `throttle`, so that `undo` takes one host at a time. */
  readonly isRolling?: boolean | undefined;
  /** For `localhost` in a run on Temporal: the task queue of the worker that has the records. */
  readonly queue?: string | undefined;
}
