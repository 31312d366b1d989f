// What the plugins ask and tell.

/** A result of Ansible. Nothing in it is certain. */
export type Result = Readonly<Record<string, unknown>>;

/** A task on a host. */
export interface TaskMessage {
  readonly host: string;
  /** The same on all hosts. */
  readonly id: string;
  /** The index of the role of the play that it belongs to. Null for the facts. */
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
  /** Whether it runs outside of check mode. */
  readonly isReal: boolean;
  readonly notifies: string | readonly string[];
}

export interface ExecMessage {
  readonly type: 'exec';
  readonly host: string;
  /** The `ansible_host` of the task. */
  readonly address: string | null;
  readonly command: string;
  /** In base64. */
  readonly stdin: string;
  /** The user to become. */
  readonly user: string | null;
  /** `become_flags` and `remote_user`. */
  readonly flags: string | null;
  readonly login: string | null;
}

export interface CopyMessage {
  readonly type: 'put' | 'get';
  readonly host: string;
  readonly address: string | null;
  readonly local: string;
  readonly remote: string;
}

export type Message =
  | ExecMessage
  | CopyMessage
  | ({ readonly type: 'task' } & TaskMessage)
  | ({ readonly type: 'result' } & ResultMessage)
  | { readonly type: 'start' | 'ready' | 'reset' }
  | { readonly type: 'secret'; readonly number: number }
  | {
      readonly type: 'end';
      readonly failed: readonly string[];
      /** By host, its facts and what its tasks have set. */
      readonly memories: readonly (readonly [string, string])[];
    };
