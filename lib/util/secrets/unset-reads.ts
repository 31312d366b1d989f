// Building a script or a task reads its secrets. For an unset secret, that is no mistake yet: the task may not be selected.
import { sharedValue } from '../shared.ts';
import type { Secret } from './secret.ts';

/** A playbook may import another copy of the library. */
const current = sharedValue<{ read?: Secret[] | undefined }>('unset-reads.1', () => ({}));

/** For an unset secret that is being read. @returns whether the caller reports it later */
export function deferUnsetRead(secret: Secret): boolean {
  current.read?.push(secret);
  return current.read !== undefined;
}

/** Calls the code with a list that collects the unset secrets that it reads. They are reported only if the code throws. */
export function collectingUnsetReads<T>(code: (read: readonly Secret[]) => T): T {
  const outer = current.read;
  const read: Secret[] = [];
  current.read = read;
  try {
    return code(read);
  } catch (thrown) {
    // The empty value may be the cause.
    current.read = outer;
    for (const secret of read) secret.reveal();
    throw thrown;
  } finally {
    current.read = outer;
    outer?.push(...read);
  }
}
