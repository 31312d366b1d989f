import { inputError } from './errors.ts';
import { isMap } from './is-map.ts';
import { Mistakes } from './mistakes.ts';
import { Secret } from './secrets/secret.ts';
import { didYouMean } from './text/nearest.ts';

/** What an option's value must be: a test, and its words for errors. */
export type Kind = readonly [test: (value: unknown) => boolean, name: string, isInternal?: true];

/** The kind of each option. The compiler refuses a table that lacks one. */
export type Kinds<T> = Readonly<Record<keyof T, Kind>>;

export const text: Kind = [(value) => typeof value === 'string', 'a string'];
export const filled: Kind = [
  (value) => typeof value === 'string' && value.trim() !== '',
  'a string that is not empty',
];
// An empty list would stand for a default, such as the project's whole inventory.
export const someFilled: Kind = [
  (value) => [value].flat().length > 0 && [value].flat().every(filled[0]),
  'a string or a list of strings, not empty',
];
export const flag: Kind = [(value) => typeof value === 'boolean', 'true or false'];
export const callback: Kind = [(value) => typeof value === 'function', 'a function'];
export const hidden: Kind = [(value) => value instanceof Secret, 'a Secret, as from secret(…)'];
export const object: Kind = having('an object');
export const texts: Kind = listOf(text);
export const count: Kind = [
  (value) => typeof value === 'number' && value > 0 && value === Math.floor(value),
  'a positive whole number',
];
export const seconds: Kind = [(value) => typeof value === 'number' && value >= 0, 'a number of seconds'];

export function having(name: string, ...keys: readonly string[]): Kind {
  return [(value) => isMap(value) && keys.every((key) => key in value), name];
}

/** For an option that works, but that errors do not suggest. */
export function internal([test, name]: Kind): Kind {
  return [test, name, true];
}

export function oneOf(choices: readonly string[]): Kind {
  return [(value) => choices.some((each) => each === value), choices.join(' or ')];
}

export function listOf([test, name]: Kind): Kind {
  return [(value) => Array.isArray(value) && value.every(test), `a list, each item ${name}`];
}

export function either(...kinds: readonly Kind[]): Kind {
  return [(value) => kinds.some(([test]) => test(value)), kinds.map(([, name]) => name).join(', or ')];
}

/** The keys that don't fit a table, each with what its value must be; an unknown key has nothing. Undefined counts as missing. */
export function misfitsOf(
  given: object,
  kinds: Readonly<Record<string, Kind>>,
  required: readonly string[] = [],
): readonly (readonly [name: string, mustBe: string | undefined])[] {
  return [...new Set([...required, ...Object.keys(given)])].flatMap((name) => {
    const value: unknown = Reflect.get(given, name);
    const [test, mustBe] = (Object.hasOwn(kinds, name) && kinds[name]) || [];
    return (value === undefined && !required.includes(name)) || test?.(value)
      ? []
      : [[name, mustBe] as const];
  });
}

/** What to do about an unknown option or setting, which an earlier release may have had. @param kind such as `options` */
export function adviceFor(name: string, names: readonly string[], kind: string): string {
  const upgrade = 'remove it; after an upgrade, follow the upgrade steps in CHANGELOG.md of ts-play';
  return didYouMean(name, names) ?? `${upgrade}\nthe ${kind} are: ${names.join(', ')}`;
}

/**
 * Checks the options that a program passes. No error shows a value, which may be secret.
 * @param owner what has the options, as in `a run`
 * @throws PlayError `input` with all unknown, missing and wrong ones
 */
export function checkKinds(
  given: unknown,
  owner: string,
  kinds: Readonly<Record<string, Kind>>,
  ...required: readonly string[]
): void {
  if (typeof given !== 'object' || given === null)
    throw inputError(`the options of ${owner} must be an object`);
  const mistakes = new Mistakes();
  const names = Object.entries(kinds).flatMap(([name, [, , isInternal]]) => (isInternal ? [] : name));
  for (const [name, mustBe] of misfitsOf(given, kinds, required)) {
    if (mustBe !== undefined) mistakes.add(inputError(`the option ${name} of ${owner} must be ${mustBe}`));
    else if (/^(dry|noop|check)/i.test(name) && 'check' in kinds)
      mistakes.add(
        inputError(`${owner} has no option ${name}, but it has check`, { next: 'write check: true' }),
      );
    else {
      const next = adviceFor(name, names, 'options');
      mistakes.add(inputError(`${owner} has no option ${name}`, { next }));
    }
  }
  mistakes.refuse();
}
