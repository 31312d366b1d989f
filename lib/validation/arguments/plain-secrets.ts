import { containsPlainValue, hasPlainValues } from '../../util/secrets/plain-values.ts';
import type { Secret } from '../../util/secrets/secret.ts';
import { Script } from '../../util/sh.ts';
import { isPlainObject } from '../mistakes/unknown-keys.ts';
import { redacted } from './argument-error.ts';
import type { Checked } from './check.ts';

const revealedSecrets = new WeakMap<object, readonly Secret[]>();

/** Records the secrets that the check of a task's arguments has converted to strings. */
export function recordRevealedSecrets({ value, revealed }: Checked<unknown>): void {
  if (revealed.length > 0) revealedSecrets.set(Object(value), revealed);
}

/** Whether a text contains a secret that {@link recordRevealedSecrets} has recorded for these arguments. */
export function containsRevealedSecret(text: string, args: unknown): boolean {
  return redacted(text, revealedSecrets.get(Object(args)) ?? []) !== text;
}

/** Whether arguments have a secret as an ordinary string: a converted `Secret`, or a value from an encrypted file. */
export function containsPlainSecrets({ value: root, revealed }: Checked<unknown>): boolean {
  if (revealed.length > 0) return true;
  if (!hasPlainValues()) return false;
  // The set grows in the loop, and ends it for data that contains itself.
  const values = new Set([root]);
  for (const value of values) {
    if (typeof value === 'string' && containsPlainValue(value)) return true;
    if (value instanceof Script) values.add(value.source?.values);
    else if (Array.isArray(value) || isPlainObject(value))
      // The getters of variables would evaluate their templates.
      for (const each of Object.values(Object.getOwnPropertyDescriptors(value))) values.add(each.value);
  }
  return false;
}
