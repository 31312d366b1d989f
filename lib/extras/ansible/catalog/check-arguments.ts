// Accepts what Ansible converts without a doubt, such as '80' for a number: values from INI inventories are text.
import { inputError, type PlayError } from '../../../util/errors.ts';
import { isMap } from '../../../util/is-map.ts';
import { Mistakes } from '../../../util/mistakes.ts';
import { Secret } from '../../../util/secrets/secret.ts';
import { didYouMean } from '../../../util/text/nearest.ts';
import type { Module, Option, Options } from './module.ts';

const isScalar = (value: unknown): boolean => ['string', 'number', 'boolean'].includes(typeof value);
const matching =
  (pattern: RegExp) =>
  (value: unknown): boolean =>
    isScalar(value) && pattern.test(String(value).trim());

const KINDS: Readonly<Record<string, readonly [test: (value: unknown) => boolean, name: string]>> = {
  str: [isScalar, 'a string'],
  path: [isScalar, 'a path'],
  bool: [matching(/^(?:y|yes|on|1|t|true|n|no|off|0|f|false)$/i), 'true or false'],
  int: [matching(/^[+-]?\d[\d_]*$/), 'a whole number'],
  float: [matching(/^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i), 'a number'],
  list: [(value) => !isMap(value), 'a list'],
  dict: [(value) => isMap(value) || (typeof value === 'string' && /^\{|=/.test(value)), 'an object'],
};

/**
 * Checks the arguments of a module against its documentation. No error shows a value, which may be secret.
 * @throws PlayError `input` with all mistakes
 */
export function checkArguments({ name, options }: Module, args: unknown): void {
  if (!isMap(args) || args instanceof Secret)
    throw inputError(`the arguments of ${name} must be an object`, { next: `see them: ansible-doc ${name}` });
  const mistakes = new Mistakes();
  for (const mistake of options === undefined ? [] : inObject(name, options, args, '')) mistakes.add(mistake);
  mistakes.refuse();
}

function* inObject(
  module: string,
  options: Options,
  given: Readonly<Record<string, unknown>>,
  path: string,
): Generator<PlayError> {
  const spellings = Object.entries(options).map(([name, option]) => ({
    name,
    option,
    keys: [...new Set([name, ...(option.aliases ?? [])])],
  }));
  const known = spellings.flatMap(({ keys }) => keys);
  const unknown = Object.keys(given).filter((key) => !known.includes(key));
  for (const key of unknown) {
    const next = didYouMean(key, known) ?? `the options are: ${Object.keys(options).join(', ') || 'none'}`;
    yield inputError(`${module} has no option ${path}${key}`, { next });
  }
  for (const { name, option, keys } of spellings) {
    const [key, second] = keys.filter((each) => Object.hasOwn(given, each) && isSet(given[each]));
    if (second !== undefined)
      yield inputError(`${path}${key} and ${path}${second} are the same option of ${module}`, {
        next: 'keep one of them',
      });
    if (key !== undefined) yield* inValue(module, option, given[key], `${path}${key}`);
    else if (option.required && !unknown.some((each) => didYouMean(each, keys)))
      yield inputError(`${module} needs the option ${path}${name}`, {
        next: `see its options: ansible-doc ${module}`,
      });
  }
}

function* inValue(module: string, option: Option, value: unknown, path: string): Generator<PlayError> {
  if (value instanceof Secret || !isSet(value)) return;
  const { type, elements = 'raw', choices, options } = option;
  const mustBe = (what: string) => inputError(`the option ${path} of ${module} must be ${what}`);
  const [test, kind] = KINDS[type] ?? [];
  if (test?.(value) === false) yield mustBe(kind ?? type);
  else if (type === 'raw' && /(?:^|[._])mode$/.test(path) && isDecimalMode(value))
    yield inputError(`the option ${path} of ${module} is a decimal number, which gives other permissions`, {
      next: "write it in quotes, as in '0644', also in an inventory",
    });
  else if (type === 'list') {
    const items: readonly unknown[] = Array.isArray(value) ? value : String(value).split(',');
    const item: Option = { ...option, type: elements === 'list' ? 'raw' : elements };
    for (const [index, each] of items.entries()) yield* inValue(module, item, each, `${path}[${index}]`);
  } else if (options !== undefined && isMap(value)) yield* inObject(module, options, value, `${path}.`);
  else if (choices !== undefined && !isAmong(value, choices)) yield mustBe(`one of: ${choices.join(', ')}`);
}

/** Whether its decimal digits are usual permissions, as with 644. Those of 0o644, which is 420, are not. */
function isDecimalMode(value: unknown): boolean {
  if (typeof value !== 'number' || value === 0o777 || !/^[0-7]?[4-7][014-7]{2}$/.test(String(value)))
    return false;
  const [owner = 0, group = 0, others = 0] = [...String(value).slice(-3)].map(Number);
  return (group & ~owner) === 0 && (others & ~group) === 0;
}

/** YAML makes booleans of `yes` and `no` in the documentation, and Ansible maps booleans back to such words. */
function isAmong(value: unknown, choices: readonly unknown[]): boolean {
  const isTruth = (each: unknown) => KINDS['bool']?.[0](each);
  if (choices.some((each) => String(each) === String(value))) return true;
  return choices.some(
    (each) => [each, value].some((one) => typeof one === 'boolean') && [each, value].every(isTruth),
  );
}

function isSet(value: unknown): boolean {
  return value !== undefined && value !== null;
}
