// What the plugins ask and tell.
import type { ExternalPlay, LoginVars } from '../../../model/external.ts';
import type { Place } from '../../../util/errors.ts';

/** A result of Ansible. Nothing in it is certain. */
export type Result = Readonly<Record<string, unknown>>;

/** A task on a host. */
export interface TaskMessage {
  readonly host: string;
  /** The same on all hosts. */
  readonly id: string;
  /** The index of the role of the play that it belongs to. Null for the facts and the play's own tasks. */
  readonly role: number | null;
  readonly title: string;
  readonly tags: readonly string[];
  readonly isHandler: boolean;
}

export interface ResultMessage extends TaskMessage {
  readonly status: 'ok' | 'skipped' | 'failed' | 'ignored' | 'rescued' | 'unreachable';
  readonly result: Result;
  /** The short name of its module. */
  readonly action: string;
  /** Its file and line, if it has any. */
  readonly place?: Place | null;
  /** Whether it runs outside of check mode. */
  readonly isReal: boolean;
  readonly pendingHandlers: readonly string[];
}

/** Where a command runs. */
interface Target {
  readonly host: string;
  readonly login: LoginVars;
  /** If the host is the controller: the directory in which relative paths start. */
  readonly folder: string | null;
}

export interface ExecMessage extends Target {
  readonly type: 'exec';
  readonly command: string;
  /** In base64. */
  readonly stdin: string;
  /** The user to become. */
  readonly user: string | null;
  /** `become_flags` that can't be applied. */
  readonly flags: string | null;
  readonly hasTerminal?: boolean;
}

/** For `wait_for_connection`. */
export interface LoginMessage extends Target {
  readonly type: 'login';
  readonly seconds: number;
}

export interface CopyMessage extends Target {
  readonly type: 'put' | 'get';
  readonly local: string;
  readonly remote: string;
}

/** What Ansible knows of a play before it runs. */
export interface PlayOutline extends Omit<ExternalPlay, 'file' | 'standIn' | 'wholeRun' | 'mayRead'> {
  /** The files and directories of its tasks, roles and templates. */
  readonly sources: readonly string[];
  readonly isNameTemplated: boolean;
}

/** Ansible has loaded the playbook or finished a play. The answer starts the next play. */
export interface PauseMessage {
  readonly type: 'pause';
  readonly plays?: readonly PlayOutline[];
  readonly logins?: Readonly<Record<string, LoginVars>>;
  /** The inventory sources that Ansible could not parse. */
  readonly unparsed?: readonly string[];
  readonly failed?: readonly string[];
}

export interface EndMessage {
  readonly type: 'end';
  /** Ansible's exit code. */
  readonly code: number;
  /** Ansible's recap, by host. */
  readonly stats: Readonly<
    Record<
      string,
      Readonly<
        Record<'ok' | 'changed' | 'failures' | 'unreachable' | 'skipped' | 'rescued' | 'ignored', number>
      >
    >
  >;
  readonly failed: readonly string[];
  /** Whether failures have ended the playbook. */
  readonly isAborted: boolean;
  /** What tasks have set, for later processes. */
  readonly memory: readonly (readonly [string, string])[];
}

/** The messages of a running play. */
export type PlayMessage =
  | ExecMessage
  | CopyMessage
  | LoginMessage
  | ({ readonly type: 'task' } & TaskMessage)
  | ({ readonly type: 'result' } & ResultMessage)
  | { readonly type: 'hosts'; readonly hosts: readonly string[] }
  | { readonly type: 'leave'; readonly hosts: readonly string[] | null; readonly endsPlay: boolean }
  /** Until the task of `host` ends, `target` may restart. They differ if the task is delegated. */
  | { readonly type: 'restart'; readonly host: string; readonly target: string }
  | {
      type: 'batch';
      pending: Record<string, string[]>;
      logins: [string, LoginVars][];
      allowed: string[];
      settings?: Record<string, LoginVars>;
    }
  | { readonly type: 'reset'; readonly host: string };

export type Message =
  | PlayMessage
  | PauseMessage
  | EndMessage
  | { readonly type: 'setup' }
  | { readonly type: 'ported'; readonly entry: string }
  | { readonly type: 'inventory' }
  | { readonly type: 'mask'; readonly texts: readonly string[]; readonly kept?: readonly string[] }
  | { readonly type: 'prompt'; readonly question: string; readonly isPrivate: boolean }
  | { readonly type: 'secret'; readonly number: number }
  | { readonly type: 'tag'; readonly tag: string; readonly text: unknown; readonly place: Place }
  | { readonly type: 'hide'; readonly values: readonly string[] };
