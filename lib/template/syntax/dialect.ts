import { inputError } from '../../util/errors.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { decodeEscapes } from './escapes.ts';

/** Jinja's options, with the values that Ansible gives them. */
export const USUAL = {
  block_start_string: '{%',
  block_end_string: '%}',
  variable_start_string: '{{',
  variable_end_string: '}}',
  comment_start_string: '{#',
  comment_end_string: '#}',
  trim_blocks: true,
  lstrip_blocks: false,
  keep_trailing_newline: false,
  newline_sequence: '\n',
};

export type Dialect = Readonly<typeof USUAL>;

/** The first line of a template that sets options. */
export const HEADER = /^#jinja2:(.*)\n/;

/** The options after the template's header, if it has one. @throws PlayError `input` */
export function withHeader(dialect: Dialect, template: string, file: string): Dialect {
  const pairs = HEADER.exec(template)?.[1]?.split(',') ?? [];
  return { ...dialect, ...Object.fromEntries(pairs.map((pair) => optionOf(pair.trim(), file))) };
}

function optionOf(pair: string, file: string): readonly [string, string | boolean] {
  const where = { file, line: 1, column: 1 };
  const [, name = pair, written = ''] = /^(\w+)\s*:\s*(.*)$/.exec(pair) ?? [];
  const names = Object.keys(USUAL);
  if (!names.includes(name)) {
    throw inputError(`the option "${name}" of the header is not supported`, {
      where,
      next: didYouMean(name, names) ?? `write NAME: VALUE with one of ${names.join(', ')}`,
    });
  }
  const quoted = /^(["'])(.+)\1$/.exec(written)?.[2];
  const isFlag = typeof USUAL[name as keyof Dialect] === 'boolean';
  // As in Python, every text is true, also "False".
  if (quoted !== undefined) return [name, isFlag || decodeEscapes(quoted)];
  if (isFlag && /^(?:True|False)$/.test(written)) return [name, written === 'True'];
  throw inputError(`the option "${name}" of the header has an invalid value`, {
    where,
    next: isFlag ? 'write True or False' : 'write a string in quotes',
  });
}
