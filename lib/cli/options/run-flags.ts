// Converts the table of a run's options to flags of the command line.
import { InvalidArgumentError, Option } from 'commander';
import { BECOME_METHODS } from '../../host/become/become-user.ts';
import { OPTIONS, type OptionName } from '../../run/option-table.ts';
import { count, filled, type Kind, someFilled, texts } from '../../util/kinds.ts';

type Reader = (option: Option) => Option;

/** How a flag reads its value, by the validation of the option. Without an entry, the value is the given text. */
const BY_KIND = new Map<Kind, Reader>([
  [filled, (option) => option.argParser(named)],
  [count, (option) => option.argParser(positive)],
  [texts, (option) => option.argParser(several).default([])],
  [someFilled, (option) => option.argParser(several)],
]);

/** The flags with their own syntax. */
const BY_NAME: Readonly<Record<string, Reader>> = {
  inventory: (option) => option.argParser(oneInventory),
  limit: (option) => option.argParser(oneLimit),
  tags: (option) => option.argParser(someTags).default([]),
  skipTags: (option) => option.argParser(collectList).default([]),
  extraVars: (option) => option.argParser(several).default([]),
  waitForLogin: (option) => option.argParser(wholeSeconds),
  becomeMethod: (option) => option.choices(BECOME_METHODS),
} satisfies { [Name in OptionName]?: Reader };

/** The flag of each field of a request that has one. */
export function runFlags(): readonly (readonly [name: string, option: Option])[] {
  return Object.entries(OPTIONS).flatMap(([name, [, validation, flag, help]]) => {
    if (!flag) return [];
    const read = BY_NAME[name] ?? BY_KIND.get(Reflect.get(validation, 'request') ?? validation);
    const option = new Option(flag, help);
    return [[name, read?.(option) ?? option] as const];
  });
}

/** For repeatable options. */
export function several(value: string, before: readonly string[] = []): string[] {
  return [...before, value];
}

export function positive(value: string): number {
  if (Number.isInteger(Number(value)) && Number(value) > 0) return Number(value);
  throw new InvalidArgumentError('It must be a positive whole number.');
}

function wholeSeconds(value: string): number {
  if (/^\d+$/.test(value)) return Number(value);
  throw new InvalidArgumentError('It must be a whole number of seconds.');
}

function collectList(value: string, before: readonly string[]): string[] {
  return [
    ...before,
    ...value
      .split(',')
      .map((part) => part.trim())
      .filter(Boolean),
  ];
}

/** For `-i`: adds one inventory to those that were given before. */
export function oneInventory(value: string, before: readonly string[] = []): string[] {
  return [...before, named(value)];
}

function oneLimit(value: string, before?: string): string {
  if (before === undefined) return value;
  throw new InvalidArgumentError(
    `The option was given twice. Combine the patterns: --limit '${before},${value}'`,
  );
}

/** Refuses an empty name, such as an unset variable of the shell in `-u "$NAME"`. */
function named(value: string): string {
  if (value.trim() !== '') return value;
  throw new InvalidArgumentError('It must not be empty.');
}

/** An empty list of tags would select every task. */
function someTags(value: string, before: readonly string[]): string[] {
  const tags = collectList(value, before);
  if (tags.length > before.length) return tags;
  throw new InvalidArgumentError('It must name at least one tag.');
}
