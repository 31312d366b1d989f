// The rule that hands a host from the built-in client to the system's `ssh`.
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { Cause } from '../../util/cause.ts';
import { type ErrorCode, PlayError, unreachableError } from '../../util/errors.ts';
import { perRun } from '../../util/run-scope.ts';
import { endpoint, type SshTarget } from '../ssh/target.ts';

/** Which keys the built-in client cannot use: none, some, or those that the login depends on. */
export type Unsupported = 'none' | 'some' | 'decisive';

/** The failures that another key of each kind could prevent. */
const FAILURES: Readonly<Record<'userKeys' | 'hostKeys', readonly (ErrorCode | undefined)[]>> = {
  userKeys: ['login-refused', 'password-refused'],
  hostKeys: ['host-key-rejected', 'host-key-changed'],
};

/** The logins in which the built-in client has failed. It does not repeat them, because sshd blocks an address that keeps failing. */
const failed = perRun(() => new Set<string>());

/**
 * Logs in with the built-in client, unless OpenSSH is installed and has keys that this client cannot use.
 * @throws an error for which {@link needsOpenssh} is true: at once for decisive keys, and otherwise after a failure that they could prevent
 */
export async function unlessOpensshNeeded<T>(
  target: SshTarget,
  unsupported: Readonly<Record<keyof typeof FAILURES, Unsupported>>,
  logIn: () => Promise<T>,
): Promise<T> {
  const kinds = (['userKeys', 'hostKeys'] as const).filter((kind) => unsupported[kind] !== 'none');
  if (kinds.length === 0 || !hasOpenssh()) return logIn();
  const name = JSON.stringify([target.user, endpoint(target), target.through, target.privateKeyFiles]);
  const cause = new Cause('needs-openssh');
  if (failed().has(name) || kinds.some((kind) => unsupported[kind] === 'decisive'))
    throw unreachableError(`the built-in SSH client cannot use the keys for ${target.host}`, {
      code: 'connection-settings',
      where: { host: target.host },
      next: "use OpenSSH's client: ansible_connection: openssh",
      cause,
    });
  try {
    return await logIn();
  } catch (error) {
    if (!(error instanceof PlayError) || !kinds.some((kind) => FAILURES[kind].includes(error.code)))
      throw error;
    failed().add(name);
    throw new PlayError({ ...error.toTrouble(), cause });
  }
}

/** Whether the system's `ssh` must repeat a login that has failed with this error. */
export function needsOpenssh(error: unknown): boolean {
  if (!(error instanceof PlayError)) return false;
  if (error.cause instanceof Cause) return error.cause.name === 'needs-openssh';
  return error.code === 'no-common-algorithm' && hasOpenssh();
}

export function hasOpenssh(): boolean {
  return (process.env['PATH'] ?? '').split(delimiter).some((folder) => existsSync(join(folder, 'ssh')));
}
