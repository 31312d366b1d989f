import type { Place } from '../util/errors.ts';
import type { Value } from './inventory.ts';

/** A key of a map, with its value and place. */
export interface Entry {
  readonly key: string;
  /** False for a key that YAML reads as a number, boolean or null. */
  readonly isString: boolean;
  readonly value: Value;
  /** The value with the text of each unquoted `yes`, `no`, `on` and `off`, if it has any. */
  readonly words?: Value | undefined;
  readonly place: Place;
  /** Where the first template in the value is; templates marked `!unsafe` don't count. */
  readonly template?: Place | undefined;
}

/** The key as templates see it: `80` without quotes is a number. */
export function typedKey({ key, isString }: Entry): string | number {
  return !isString && String(Number(key)) === key ? Number(key) : key;
}
