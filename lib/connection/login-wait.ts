// Converts the retry settings of OpenSSH and Ansible to a wait for the first login.
import type { LoginWait } from './definition.ts';

/** For `ConnectionAttempts`. OpenSSH pauses for one second between attempts. */
export function waitForAttempts(attempts = 1): LoginWait {
  return { seconds: attempts - 1, attempts };
}

/** For `ansible_ssh_retries`. Ansible pauses for 0, 1, 3, 7 and 15 seconds, and then for 30 seconds each time. */
export function waitForRetries(retries = 0): LoginWait {
  const pauses = Array.from({ length: retries }, (_, count) => Math.min(2 ** count - 1, 30));
  return { seconds: pauses.reduce((sum, pause) => sum + pause, 0), attempts: retries + 1 };
}

/** The wait that satisfies both settings. */
export function longerWait(one: LoginWait, other = one): LoginWait {
  return { seconds: Math.max(one.seconds, other.seconds), attempts: Math.max(one.attempts, other.attempts) };
}
