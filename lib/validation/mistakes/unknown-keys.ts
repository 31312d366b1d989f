import { readFileSync } from 'node:fs';
import { hasPlainPrototype } from '../../util/absent-reads.ts';
import { currentStack } from '../../util/caller.ts';
import { filePlace, inputError, type Place, PlayError } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { ownPlace } from '../../util/stack.ts';
import { isAnagram, isCloseTypo } from '../../util/text/nearest.ts';
import type { Keys } from '../arguments/keys.ts';
import { forKey } from './ansible-names.ts';

const UNKNOWN_KEY = 'unknown key';
/** Begins the description of a value with Jinja that nothing evaluates. */
export const LITERAL_JINJA = 'Jinja stays literal text';

/** How to report the mistakes in an object. */
export interface CheckContext {
  /** The object in messages, as in `task file`. */
  readonly subject: string;
  /** Its stack has the call that got the object. Default: the present stack. */
  readonly origin?: Error | undefined;
  /** Advice for a key that belongs somewhere else. */
  advice?(key: string): string | undefined;
}

/** The cause of errors about what the compiler would have found, or a schema. No state of a host can mend them. */
export const MISTAKE = Symbol.for('ts-play.slip');

/** Whether an error is about a misspelt key or an unset variable. */
export function isMistakeError(thrown: unknown): boolean {
  return thrown instanceof PlayError && thrown.cause === MISTAKE;
}

/**
 * Checks the keys of an object, or of a list of them. A key that is unlike all known ones may come from data that was spread
 * into the object, so a play or role can allow it.
 * @returns a description of each such key
 * @throws PlayError `input` for a misspelt key
 */
export function checkKeys(
  value: unknown,
  expected: CheckContext & { readonly keys: Keys },
): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => checkKeys(item, expected));
  if (!isPlainObject(value)) return [];
  const { keys, subject, origin } = expected;
  return Object.keys(value).flatMap((key) => {
    const known = keys.get(key);
    if (known === true || value[key] === undefined) return [];
    if (known !== undefined)
      return checkKeys(value[key], { keys: known, subject: `${key} of ${subject}`, origin });
    const what = `${UNKNOWN_KEY} "${key}" in ${subject}`;
    const where = placeOfKey(key, ownPlace(origin ?? currentStack()) ?? {});
    const advice = expected.advice?.(key);
    const warning = `${what}${where.file ? ` (${filePlace(where)})` : ''} has no effect`;
    const meant = advice ? undefined : [...keys.keys()].find((each) => isMisspelt(key, each, each in value));
    if (meant !== undefined)
      throw inputError(what, { where, next: `did you mean "${meant}"?`, cause: MISTAKE });
    return `${warning}: ${advice ?? forKey(key, [...keys.keys()]) ?? 'remove it'}`;
  });
}

/** The code for one of the `warnings` of a task, a role or a play. */
export function argumentCode(text: string): 'arguments' | 'jinja-in-text' | 'unknown-key' {
  if (text.startsWith(LITERAL_JINJA)) return 'jinja-in-text';
  return text.startsWith(UNKNOWN_KEY) ? 'unknown-key' : 'arguments';
}

/** False for an instance of a class, which may have fields of its own. */
export function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && hasPlainPrototype(value);
}

/** @param hasBoth beside `uid`, `gid` is a word of its own */
function isMisspelt(key: string, known: string, hasBoth: boolean): boolean {
  const [given, meant] = [key.toLowerCase().replaceAll(/[_-]/g, ''), known.toLowerCase()];
  if (!isCloseTypo(given, meant)) return false;
  return isAnagram(given, meant) || (!hasBoth && given.length > 2);
}

/** The first place of the key from the line of the call on, or else the last one before it, or else the call. */
function placeOfKey(key: string, call: Place): Place {
  const { file, line = 1 } = call;
  if (file === undefined || !/^[\w-]+$/.test(key)) return call;
  const pattern = new RegExp(`\\b${key}['"]?\\s*:`);
  const places = (orUndefined(() => readFileSync(file, 'utf8')) ?? '')
    .split('\n')
    .map((text, index) => ({ file, line: index + 1, column: text.search(pattern) + 1 }))
    .filter(({ column }) => column > 0);
  return places.find((each) => each.line >= line) ?? places.at(-1) ?? call;
}

const origins = new WeakMap<object, Error>();

/** Remembers the present stack for an object whose keys are checked later. */
export function withOrigin<T extends object>(value: T): T {
  if (isPlainObject(value)) origins.set(value, currentStack());
  return value;
}

/** The stack of {@link withOrigin}. */
export function originOf(value: object): Error | undefined {
  return origins.get(value);
}
