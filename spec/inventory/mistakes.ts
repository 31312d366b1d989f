/** Usual mistakes in YAML, made at random in a correct text. */

import { pick, type Random } from './generator.ts';

/** A text with one mistake. */
export interface FaultyText {
  readonly mistake: string;
  readonly text: string;
  /** The line with the mistake, counted from 1. */
  readonly line: number;
}

/** Changes a line; undefined where the mistake is not possible. */
type Mistake = (line: string, random: Random) => string | undefined;

/** A wrong priority is a mistake of its own. */
const pair = /^(?!\s*ansible_group)(\s*(?:- )?[\w.[\]:-]+): ([^\s{["'].*)$/;
const inPair = (change: (key: string, value: string) => string): Mistake => {
  return (line) => {
    const [, key, value] = pair.exec(line) ?? [];
    return key === undefined || value === undefined ? undefined : change(key, value);
  };
};

export const mistakes: Readonly<Record<string, Mistake>> = {
  'a tab': (line) => (/^ {2}/.test(line) ? line.replace(/^ +/, '\t') : undefined),
  'a missing colon after a name': (line) => (/\w:$/.test(line) ? line.slice(0, -1) : undefined),
  'a missing colon before a value': inPair((key, value) => `${key} ${value}`),
  'a missing space after a colon': inPair((key, value) => `${key}:${value}`),
  'an equals sign': inPair((key, value) => `${key}=${value}`),
  'an unclosed quote': inPair((key, value) => `${key}: "${value}`),
  'an unclosed single quote': inPair((key, value) => `${key}: '${value}`),
  'text after a quote': inPair((key, value) => `${key}: "${value}" and more`),
  'a second colon': inPair((key, value) => `${key}: ${value}: more`),
  'a template without quotes': inPair((key) => `${key}: {{ base }}/bin`),
  'an @ without quotes': inPair((key, value) => `${key}: @${value}`),
  'a % without quotes': inPair((key, value) => `${key}: %${value}`),
  'an asterisk without quotes': inPair((key) => `${key}: *.example.org`),
  'an unclosed bracket': inPair((key, value) => `${key}: [${value}`),
  'an unclosed brace': inPair((key, value) => `${key}: {a: ${value}`),
  'too little indentation': (line) => (/^ {2,}\S/.test(line) ? line.slice(1) : undefined),
  'too much indentation': (line) => (/^ {2,}\S/.test(line) ? ` ${line}` : undefined),
  'an escape that does not exist': inPair((key, value) => `${key}: "\\d${value}"`),
};

/** Makes a mistake in a random line in which it is possible; undefined if there is none. */
export function makeMistake(mistake: string, text: string, random: Random): FaultyText | undefined {
  const lines = text.split('\n');
  const changed = lines.flatMap((line, index) => {
    const faulty = mistakes[mistake]?.(line, random);
    return faulty === undefined ? [] : [{ index, faulty }];
  });
  if (changed.length === 0) return undefined;
  const { index, faulty } = pick(random, changed);
  return { mistake, text: lines.with(index, faulty).join('\n'), line: index + 1 };
}
