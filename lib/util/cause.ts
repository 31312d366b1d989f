// This file imports nothing, because Temporal's workflows load it.

type CauseName =
  | 'missing-user'
  | 'wrong-password'
  /** The controller can no longer use a key or certificate. The subject says why. */
  | 'lost-credential'
  /** The built-in SSH client cannot use a key that the system's `ssh` may use. */
  | 'needs-openssh'
  | 'no-vault-password'
  | 'unknown-name'
  /** The subject is the rule that has failed a task. */
  | 'rule'
  | 'too-much-output'
  /** The error is in a text that an earlier task writes, so it is certain in check mode. */
  | 'written-text'
  /** The error is about what exists at the path in the subject, so in check mode only a task that may alter it can prevent the error. */
  | 'existing-path'
  /** The host has restarted during a change, which may be incomplete. */
  | 'restarted'
  /** A change has begun, and its end is unknown. */
  | 'incomplete'
  /** The message is about a Temporal worker. */
  | 'worker';

/** The `cause` by which ts-play recognizes its own error. Unlike a `code`, it is neither public nor stored. */
export class Cause {
  readonly name: CauseName;
  readonly subject: string;

  constructor(name: CauseName, subject = '') {
    this.name = name;
    this.subject = subject;
  }
}
