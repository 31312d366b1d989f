import type { Argument, Command, Option } from 'commander';

/** What has been typed so far, and what can follow. */
export interface Typed {
  readonly command: Command;
  /** The words that are not options or their values. */
  readonly words: readonly string[];
  /** The values of options, by the name of the option's attribute. */
  readonly values: ReadonlyMap<string, readonly string[]>;
  /** The option whose value comes next. */
  readonly open: Option | undefined;
}

/** Reads complete words with the options and subcommands of a program. */
export function readTyped(program: Command, words: readonly string[]): Typed {
  let command = program;
  let open: Option | undefined;
  const own: string[] = [];
  const values = new Map<string, string[]>();
  for (const word of words) {
    if (open !== undefined && (open.required || !word.startsWith('-'))) {
      add(open, word);
      open = undefined;
    } else if (word.startsWith('-') && word.length > 1) {
      const [flag = '', value] = splitFlag(word);
      const option = optionOf(command, flag);
      if (option !== undefined && value !== undefined) add(option, value);
      open = value === undefined && (option?.required || option?.optional) ? option : undefined;
    } else {
      open = undefined;
      const inner = own.length === 0 ? command.commands.find((each) => each.name() === word) : undefined;
      if (inner === undefined) own.push(word);
      else command = inner;
    }
  }
  return { command, words: own, values, open };

  function add(option: Option, value: string): void {
    const name = option.attributeName();
    values.getOrInsert(name, []).push(value);
  }
}

/** `--limit=web` is an option with its value. */
export function splitFlag(word: string): readonly [flag: string, value?: string] {
  const [, flag, value] = /^(--[^=]+)=(.*)$/s.exec(word) ?? [];
  return flag === undefined || value === undefined ? [word] : [flag, value];
}

export function optionOf(command: Command, flag: string): Option | undefined {
  return command.options.find(({ long, short }) => flag === long || flag === short);
}

/** The argument that the next word is for. */
export function nextArgument({ command, words }: Typed): Argument | undefined {
  const known = command.registeredArguments;
  const last = known.at(-1);
  return known[words.length] ?? (last?.variadic ? last : undefined);
}
