import type { StoredOptions } from '../../../model/stored-handler.ts';

// The records of a user are in one private directory on the host, the store:
//   RUN/run               a line of JSON: StoredRun
//   RUN/index             the names of the entries, oldest first; an entry is one payload of changes
//   RUN/ENTRY.about       a line of JSON: About
//   RUN/ENTRY.list        the physical paths, each after its Scope; a line `#` ends the paths of a task
//   RUN/ENTRY.before      a snapshot before the changes, and ENTRY.after a snapshot afterwards
//   RUN/ENTRY.old/PATH    the old files, and ENTRY.KEY the old values
//   RUN/ENTRY.acls        the old ACLs of directories, or without getfacl only their paths
//   RUN/failed-KEY        marks a command that failed when undo repeated it
//   RUN/undo-began        its time is the start of the first rollback; only for a run with checks
//   RUN/undone-ID         marks a run whose paths and values the rollback of the run ID has restored
//   confirm-ID/           the entries and the timer of a pending `confirmed`
//   login-RUN-ID/         the same without a timer, for a running step that may affect logins
//   trash-ID/NAME/PATH    the files that a rollback removed or overwrote, and NAME.KEY the values

/** Format 1 has neither `#` lines nor `tasks`; see restore/format-1.ts. Formats 1 and 2 omit all copies and scripts with a secret. Format 4 adds `project`. */
export const FORMAT = 4;

/**
 * How much of a path is recorded. `a`: type, owner and mode. `c`: also a checksum and a copy. `s`: neither, for `secret: true`.
 * A capital letter includes everything below the path. `b`: the backup files next to the path.
 */
export type Scope = 'a' | 'c' | 's' | 'A' | 'C' | 'S' | 'b';

/** The file `run`. */
export interface StoredRun {
  readonly version: number;
  readonly id: string;
  readonly playbook: string;
  /** The name of the package in which the run was started. */
  readonly project?: string | undefined;
  readonly who: string;
  /** An ISO time. */
  readonly since: string;
  /** Describes the gates or the lock of the playbook. Undo has neither, so it rejects such a run. */
  readonly guard?: string | undefined;
  /** Whether `force` may skip the guard: no self-contained role depends on it. */
  readonly isOwnGuard?: boolean | undefined;
  /** Whether a play changed only some hosts at a time. */
  readonly isRolling?: boolean | undefined;
}

/** A handler, or a task that a rollback repeats like a handler. */
export interface StoredHandler extends StoredOptions {
  readonly name: string;
  /** May be missing in formats 1 and 2. */
  readonly script?: string | undefined;
  /** Set for a command with `changedWhen: false`. */
  readonly isCommand?: boolean | undefined;
  /** Set for a task that is also repeated after its own values were restored. */
  readonly completesValues?: true | undefined;
  /** Its position among the handlers of its step. Missing for a task. */
  readonly rank?: number | undefined;
  /** The prefix of the markers that the run leaves if the handler fails. */
  readonly marker?: string | undefined;
}

export interface StoredValue {
  readonly key: string;
  readonly name: string;
  /** Both scripts may be missing in formats 1 and 2. */
  readonly read?: string;
  readonly restore?: string;
}

export interface StoredTask {
  /** The keys of its values. */
  readonly values: readonly string[];
  /** The names of the handlers that it notifies. */
  readonly handlers: readonly string[];
}

/** The file `ENTRY.about`. */
export interface About {
  /** The inventory name under which the host was changed. Missing in format 1. */
  readonly host?: string | undefined;
  /** The title of the first task, and the number of tasks. */
  readonly title: string;
  readonly count: number;
  readonly tasks: readonly StoredTask[];
  readonly values: readonly StoredValue[];
  readonly handlers: readonly StoredHandler[];
  /** Restarts and reloads by tasks. They may have loaded any earlier change. */
  readonly repeats: readonly StoredHandler[];
  /** They run after all handlers and repeated tasks. Missing up to 0.2.2. */
  readonly checks?: readonly StoredHandler[];
  /** Equal for the entries of a step between which no handler ran. */
  readonly phase: string;
  /** Whether the tasks were inside `confirmed`. */
  readonly isConfirmed: boolean;
  /** Describes the changes that undo does not cover. */
  readonly lost: readonly string[];
  /** Describes the tasks that changed files without a record. */
  readonly unrecorded?: readonly string[];
  /** The secrets in these names and scripts. Undo does not load the playbook, so it learns here what to mask. */
  readonly masked?: readonly string[];
  /** Whether a task wrote a secret, so that undo must not print values or link targets. */
  readonly hidesStates?: boolean;
}
