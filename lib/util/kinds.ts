import { inputError } from './errors.ts';
import { Mistakes } from './mistakes.ts';
import { Secret } from './secrets/secret.ts';
import { didYouMean } from './text/nearest.ts';

/** What an option's value must be: a test, and its words for errors. */
export type Kind = readonly [test: (value: unknown) => boolean, name: string];

/** The kind of each option. The compiler refuses a table that lacks one. */
export type Kinds<T> = Readonly<Record<keyof T, Kind>>;

export const text: Kind = [(value) => typeof value === 'string', 'a string'];
export const flag: Kind = [(value) => typeof value === 'boolean', 'true or false'];
export const callback: Kind = [(value) => typeof value === 'function', 'a function'];
export const hidden: Kind = [(value) => value instanceof Secret, 'a Secret, as from secret(…)'];
export const object: Kind = having('an object');
export const texts: Kind = listOf(text);
export const count: Kind = [
  (value) => typeof value === 'number' && value > 0 && value === Math.floor(value),
  'a positive whole number',
];

export function having(name: string, ...keys: readonly string[]): Kind {
  return [
    (value) =>
      typeof value === 'object' &&
      value !== null &&
      !Array.isArray(value) &&
      keys.every((key) => key in value),
    name,
  ];
}

export function listOf([test, name]: Kind): Kind {
  return [(value) => Array.isArray(value) && value.every(test), `a list, each item ${name}`];
}

export function either(...kinds: readonly Kind[]): Kind {
  return [(value) => kinds.some(([test]) => test(value)), kinds.map(([, name]) => name).join(', or ')];
}

/**
 * Checks the options that a program passes. An undefined one counts as missing. No error shows a value, which may be secret.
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
  const names = Object.keys(kinds);
  for (const name of new Set([...required, ...Object.keys(given)])) {
    const value: unknown = Reflect.get(given, name);
    if (value === undefined && !required.includes(name)) continue;
    const [test, words] = (names.includes(name) && kinds[name]) || [];
    if (test === undefined) {
      const meansCheck = /^(dry|noop|check)/i.test(name) && 'check' in kinds;
      const next = meansCheck
        ? 'write check: true'
        : (didYouMean(name, names) ?? `the options are: ${names.join(', ')}`);
      mistakes.add(
        inputError(`${owner} has no option ${name}${meansCheck ? ', but it has check' : ''}`, { next }),
      );
    } else if (!test(value)) mistakes.add(inputError(`the option ${name} of ${owner} must be ${words}`));
  }
  mistakes.refuse();
}
