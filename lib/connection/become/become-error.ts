import { Cause } from '../../util/cause.ts';
import { causeOf, failedError, PlayError } from '../../util/errors.ts';
import type { BecomeUser } from './become-user.ts';

/** Why sudo, su or doas refused, and what to do. */
interface Refusal {
  /** Found in the messages of the program. */
  readonly pattern: RegExp;
  readonly reason: string;
  readonly cause?: Cause;
  readonly next: (become: BecomeUser) => string;
}

const NEEDS_TERMINAL = /must have a tty|must be run from a terminal/i;

const NEEDS_PASSWORD: Refusal = {
  pattern:
    /a password is required|(?:authentication|authorization) (?:is )?required|token manipulation|no password was/i,
  reason: 'it asks for a password',
  next: () =>
    'type it with -K, or set ansible_become_password; or allow passwordless sudo (NOPASSWD), or set become: false',
};

/** The first one that matches counts. */
const REFUSALS: readonly Refusal[] = [
  {
    pattern: /expired|change (?:your|the) password|(?:current|new) password:/i,
    reason: 'the password has expired',
    next: () => 'log in to the host and set a new one (passwd), then use it here',
  },
  {
    pattern: NEEDS_TERMINAL,
    reason: 'it accepts only users on a terminal (requiretty)',
    next: () => 'remove "Defaults requiretty" from the host’s sudoers, or add "Defaults:USER !requiretty"',
  },
  {
    pattern: /not in the sudoers|not allowed to|may not run|afraid I can't do that|operation not permitted/i,
    reason: 'the login user may not do this',
    next: ({ user }) => `allow it on the host to become ${user}, or log in as another user: ansible_user, -u`,
  },
  {
    pattern: /unknown user|user .*(?:does not exist|not found)|no passwd entry/i,
    reason: 'the user to become does not exist',
    cause: new Cause('missing-user'),
    next: () => 'correct ansible_become_user, or create the user first',
  },
  {
    pattern:
      /try again|incorrect (?:password|authentication)|authentication (?:failure|failed)|authorization failed/i,
    reason: 'wrong password',
    cause: new Cause('wrong-password'),
    next: ({ method, user }) =>
      `correct ansible_become_password, or type it with -K: the password of ${method === 'su' ? user : 'the login user'}`,
  },
  NEEDS_PASSWORD,
];

/** The error when sshd lets nobody in before the password is changed; `undefined` if the messages don't say so. */
export function expiredLogin(text: string): PlayError | undefined {
  if (!/password change required/i.test(text)) return undefined;
  return failedError('the password of the login user has expired', {
    why: text.trim(),
    next: 'log in to the host with a terminal and set a new one',
  });
}

/** Whether the messages are a refusal because of `requiretty`. */
export function needsTerminal(text: string): boolean {
  return NEEDS_TERMINAL.test(text);
}

/** Whether the messages end with a question for a password. */
export function wantsPassword(text: string): boolean {
  return /password[^\n:]*: *$/i.test(text);
}

/**
 * The error when no shell was started.
 * @param text what the program printed
 * @param code its exit code; null if it was stopped
 */
export function becomeError(become: BecomeUser, text: string, code: number | null): PlayError {
  const { method = 'sudo', password } = become;
  const expired = expiredLogin(text);
  if (expired !== undefined) return expired;
  const why = text.trim() || 'it printed no message';
  const missing = ['script', method].find((name) => isMissing(name, text, code));
  if (missing !== undefined) {
    const next =
      missing === method
        ? 'install it, or choose another method with ansible_become_method: sudo, su or doas'
        : `install bsdutils or util-linux: ${method} needs a terminal, which script creates`;
    return failedError(`${missing} is not installed on the host`, { code: 'become-failed', why, next });
  }
  const refusal =
    password === undefined && wantsPassword(text)
      ? NEEDS_PASSWORD
      : REFUSALS.find(({ pattern }) => pattern.test(text));
  return new PlayError({
    kind: 'failed',
    code: 'become-failed',
    what: `${method} refused to start a shell${refusal === undefined ? '' : `: ${refusal.reason}`}`,
    why,
    next: refusal?.next(become) ?? `try it on the host: ${method} -u ${become.user} true`,
    cause: refusal?.cause,
  });
}

/** Whether it is the error of {@link becomeError} for a password that the host has refused. */
export function isWrongPassword(thrown: unknown): thrown is PlayError {
  return causeOf(thrown)?.name === 'wrong-password';
}

function isMissing(program: string, text: string, code: number | null): boolean {
  if (new RegExp(`\\b${program}: (?:command )?not found`, 'i').test(text)) return true;
  return code === 127 && new RegExp(`\\b${program}\\b`).test(text);
}
