import { inputError } from '../util/errors.ts';
import { Secret, wasReplaced } from '../util/secrets/secret.ts';
import { ownPlace } from '../util/stack.ts';
import { isPlainObject } from './slips/unknown-keys.ts';

/**
 * Refuses the arguments of a task if a secret became `***` in them: a host would get a file with `***` as its password.
 * @throws PlayError `input`
 */
export function refuseReplaced(want: unknown): void {
  if (!wasReplaced() || !hasStars(want)) return;
  throw inputError('the task would write *** instead of a secret', {
    where: ownPlace(new Error()),
    why: 'an ordinary string never contains the value of a secret',
    next: 'write secret directly before the string: secret`…`',
  });
}

/** Exactly three: longer lines of them are decoration. */
const STARS = /(?<!\*)\*{3}(?!\*)/;

function hasStars(value: unknown): boolean {
  if (typeof value === 'string') return STARS.test(value);
  // As in secret(String(password)).
  if (value instanceof Secret) return value.matches(STARS);
  if (Array.isArray(value)) return value.some(hasStars);
  return isPlainObject(value) && Object.values(value).some(hasStars);
}
