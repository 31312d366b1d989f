import { containsPlainValue, hasPlainValues } from '../../util/secrets/plain-values.ts';
import { Script } from '../../util/sh.ts';
import { isPlainObject } from '../slips/unknown-keys.ts';
import type { Checked } from './check.ts';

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
