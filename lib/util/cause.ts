import { isError } from './errors.ts';

type Name =
  | 'missing-user'
  | 'wrong-password'
  | 'no-vault-password'
  | 'unknown-name'
  | 'too-much-output'
  /** The host has restarted during a change, which may be incomplete. */
  | 'restarted'
  /** A change has begun, and its end is unknown. */
  | 'incomplete'
  /** The message is about a Temporal worker. */
  | 'worker';

/** The `cause` by which ts-play recognizes its own error. Unlike a `code`, it is neither public nor stored. */
export class Cause {
  readonly name: Name;
  readonly subject: string;

  constructor(name: Name, subject = '') {
    this.name = name;
    this.subject = subject;
  }
}

export function causeOf(thrown: unknown): Cause | undefined {
  return isError(thrown) && thrown.cause instanceof Cause ? thrown.cause : undefined;
}
