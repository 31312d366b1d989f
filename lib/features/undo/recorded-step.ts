// What recording and `confirmed` know of a step. record/open.ts makes it.
import type { Author } from '../../host/lease/apply-record.ts';
import type { HostSession, Shell } from '../../host/session.ts';
import type { Login } from '../../model/flow/confirmation.ts';
import type { Playbook } from '../../model/play.ts';
import type { RecordPlace } from '../../model/resources/undo.ts';
import type { Assessment, Task } from '../../model/task.ts';
import type { PlayError } from '../../util/errors.ts';

/** Names the records of `pruned` that come with a change. `undo` removes them if it covers the whole change. */
export interface RecordSource {
  newRecords(task: Task, assessment: Assessment): readonly string[];
}

/** A host with one way to log in. */
export interface HostLogin {
  readonly name: string;
  readonly loginUser: string;
  /** The user after `become`. */
  readonly user: string;
  /** Whether the play has replaced the login of the inventory, which undo uses. */
  readonly isPlayLogin: boolean;
  /** True for a controller without Linux, which keeps no records. */
  readonly isPosixOnly?: boolean;
  with(login: Login): HostLogin;
  /** Opens a new connection, and becomes the user. @returns the shell, or the reason for the failure */
  logIn(seconds: number): Promise<Pick<HostSession, 'ask' | 'close'> | PlayError>;
  /** Makes the run try this login if it can't reconnect in the usual way. */
  useAsFallback(): void;
  /** Makes the run try this login at its end, and warn about the task if it fails. */
  verifyAtEnd(task: string): void;
  /** Keeps the connection open until the end of the run. */
  keepConnection(): void;
}

/** One step on one host. */
export interface RecordedStep {
  /** What its play and its role declare. */
  readonly isLockOutAllowed: boolean;
  readonly isSelfContained: boolean;
  /** Whether a change that closes the login is rolled back. Otherwise the run only tests the login at its end. */
  readonly guardsLogins: boolean;
  readonly tasks: readonly Task[];
  readonly author: Author;
  readonly playbook: Playbook;
  /** Whether the run writes records, or their directory. */
  readonly setting: boolean | string;
  /** The records of the runs that this run resumes or retries, newest first. Loaded only for a step that needs them. */
  readonly unfinished: readonly RecordPlace[];
  readonly signal: AbortSignal | undefined;
  /** @param on the host of a delegated task */
  host(on?: string, becomesRoot?: boolean): HostLogin;
  shell(on?: string): Shell;
  /** @param code default: `undo-record` */
  warn(text: string, code?: 'lock-out', on?: string): void;
}
