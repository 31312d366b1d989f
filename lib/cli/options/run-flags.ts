// Converts the table of a run's options to flags of the command line.

import { InvalidArgumentError, Option } from 'commander';
import { BECOME_METHODS } from '../../connection/become/become-user.ts';
import { OPTIONS } from '../../run/option-table.ts';
import { OPTION_SHAPES } from '../../util/shapes/option-shapes.ts';
import type { Shape } from '../../util/shapes/shape.ts';

type Reader = (option: Option) => Option;

/** How a flag reads its value, by the type of its field. Without an entry, the value is the given text. */
const BY_TYPE: Readonly<Record<string, Reader>> = {
  NonEmptyString: (option) => option.argParser(named),
  NonEmptyStrings: (option) => option.argParser(several),
  Count: (option) => option.argParser(positive),
  list: (option) => option.argParser(several).default([]),
};

/** The flags with their own syntax. */
const BY_NAME: Readonly<Record<string, Reader>> = {
  inventory: (option) => option.argParser(oneInventory),
  limit: (option) => option.argParser(oneLimit),
  tags: (option) => option.argParser(someTags).default([]),
  skipTags: (option) => option.argParser(collectList).default([]),
  waitForLogin: (option) => option.argParser(wholeSeconds),
  becomeMethod: (option) => option.choices(BECOME_METHODS),
} satisfies { [Name in keyof typeof OPTIONS]?: Reader };

/** The flag of each field of a request that has one. */
export function runFlags(): readonly (readonly [name: string, option: Option])[] {
  const fields: Readonly<Record<string, Shape>> = OPTION_SHAPES.RunRequest.fields;
  return Object.entries(OPTIONS).flatMap(([name, [, flag, help]]) => {
    if (!flag) return [];
    const [type = 'string'] = fields[name] ?? [];
    const read = BY_NAME[name] ?? BY_TYPE[typeof type === 'string' ? type : 'items' in type ? 'list' : ''];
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
