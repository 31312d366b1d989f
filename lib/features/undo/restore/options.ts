import type { Login } from '../../../model/flow/confirmation.ts';
import type { Change } from '../../../model/task.ts';

/** By host, the names of the runs that it had records of. */
export type SeenRuns = ReadonlyMap<string, ReadonlySet<string>>;

export type UndoneRun = UndoProposal['run'];

/** What undo would do on one host. */
export interface UndoProposal {
  readonly host: string;
  /** The name of the run's records, its playbook, who started it, and when. */
  readonly run: Readonly<Record<'id' | 'playbook' | 'who' | 'since', string>>;
  /** In the order in which they are made. */
  readonly changes: readonly Change[];
  /** The names of the handlers that run afterwards. */
  readonly handlers: readonly string[];
  /** The paths and values that stay as they are, each with its reason. */
  readonly refused: readonly string[];
  /** The changes that undo does not cover, such as commands and packages. */
  readonly lost: readonly string[];
}

/** Which run to roll back, and how. */
export interface UndoOptions {
  /** The name of its records, as in the event `applying`. Default: the newest run that the hosts have recorded. */
  readonly id?: string | undefined;
  /** The directory of the records on the hosts, if the run set one in its option `undo`. */
  readonly store?: string | undefined;
  /**
   * Skip the gates and the lock of the playbook, unless it has a self-contained role, and roll back changes even if related changes
   * must stay. What has changed since the run still stays.
   */
  readonly force?: boolean | undefined;
  /** Roll back this many hosts at a time, and stop after a batch in which a host fails. Default: all hosts at once, or with `undoRun` 1 if the run has a play with `serial` or `throttle`. */
  readonly serial?: number | undefined;
  /** The login that must work afterwards, if the rollback changes the SSH user, port or address. */
  readonly login?: Login | undefined;
  /** Seconds that a rollback which may affect logins has until the host cancels it, from 5 to 3600. Default: 60, and more for a large rollback. */
  readonly within?: number | undefined;
  /** Called once, also in check mode, with the selected run and the runs that have changed its hosts since, newest first. */
  readonly onSelected?:
    | ((run: UndoProposal['run'], newer: readonly UndoProposal['run'][]) => void)
    | undefined;
  /** Called before the first change, but not in check mode. If the result is false, nothing is changed. */
  readonly approve?: ((proposals: readonly UndoProposal[]) => boolean | Promise<boolean>) | undefined;
}

export interface RollbackOptions extends UndoOptions {
  /** The runs that a survey has selected. */
  readonly ids?: readonly string[] | undefined;
  /** The runs that it has chosen from. */
  readonly seen?: SeenRuns | undefined;
}
