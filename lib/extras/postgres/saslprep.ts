import { LEFT_TO_RIGHT, NEUTRAL, RIGHT_TO_LEFT } from './saslprep-tables.ts';

const SPACES = /[\u00a0\u1680\u2000-\u200b\u202f\u205f\u3000]/g;
const IGNORED = /[\u00ad\u1806\u2060\ufeff]|\u034f|[\u180b-\u180d]|\u200c|\u200d|[\ufe00-\ufe0f]/g;

/**
 * Normalizes a password as PostgreSQL and libpq do. Unlike RFC 4013, they test the characters before the normalization, and use a
 * password that fails the test as it is.
 */
export function saslPrep(password: string): string {
  const mapped = [...password.replaceAll(SPACES, ' ').replaceAll(IGNORED, '')];
  const isRightToLeft = mapped.some((each) => RIGHT_TO_LEFT.test(each));
  const direction = isRightToLeft ? RIGHT_TO_LEFT : LEFT_TO_RIGHT;
  const isPermitted = mapped.every((each) => direction.test(each) || NEUTRAL.test(each));
  const hasValidEnds =
    !isRightToLeft || [mapped[0], mapped.at(-1)].every((each = '') => direction.test(each));
  return mapped.length > 0 && isPermitted && hasValidEnds ? mapped.join('').normalize('NFKC') : password;
}
