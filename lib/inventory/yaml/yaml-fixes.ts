import { lineAt } from '../../util/text/line-at.ts';

/**
 * A probable mistake in a line of YAML, and the line as it may have been meant. It is the explanation of a syntax error only
 * if the error is gone when `line` replaces the original.
 */
export interface Fix {
  /** Index of the line that is replaced. */
  readonly index: number;
  /** Index of the line with the mistake, if it is another one. */
  readonly shown?: number;
  /** Column of the mistake, counted from 1. */
  readonly column: number;
  /** What is wrong. It quotes no value, which may be secret. */
  readonly what: string;
  readonly next: string;
  readonly line: string;
}

type Fixer = (line: string) => Omit<Fix, 'index'> | undefined;

/** Indentation, dashes and a key with its colon; then its value. */
const PAIR = /^(\s*(?:-\s+)*(?:"[^"]*"|'[^']*'|[^\s"'{[#][^:#]*?)\s*:\s+)(\S.*)$/;
/** The fixes for a line on its own, the most specific first. */
const fixers: readonly Fixer[] = [
  inValue(
    /^(?=(\{[{%#]))/,
    'a value that begins with $1 is not in quotes',
    'write the whole value in double quotes: name: "{{ … }}"',
  ),
  // What YAML reserves at the beginning of a value.
  inValue(
    /^(?=([@`%*&!|>]|\?(?=\s)))/,
    'a value that begins with $1 is not in quotes',
    'write the whole value in quotes: name: "$1…"',
  ),
  inValue(
    /^(?=-\s)/,
    'a list begins on the line of its key',
    'write each item on its own line below the key, as in "- item"',
  ),
  inLine(/^(.*["'\]}])#/, 'a space is missing before the # of a comment', 'write a space before #', ''),
  inValue(
    /^(?:"(?:[^"\\]|\\.)*"|'(?:[^']|'')*')(?=\s*[^\s#])/,
    'text follows the closing quote',
    `write the whole value in quotes; for a quote within it, use the other kind: '"a" b'`,
  ),
  inValue(
    /^(?=".*"\s*(?:#.*)?$)"(?:[^"\\]|\\[0abtnvfre "/\\N_LPxuU\t])*(?=\\)/,
    'unknown escape sequence after a backslash in double quotes',
    'use single quotes, in which a backslash has no meaning, or write \\\\',
  ),
  inValue(
    /^[^"'{[#]*?(?=:(?:\s|$))/,
    'a second colon in the line, and the value is not in quotes',
    'write the whole value in quotes, or the second key on a separate line',
  ),
  inValue(
    /^(?=(?:\{.*\}|\[.*\])\s*(?:#.*)?$)/,
    'a list or map in brackets is malformed',
    'separate its entries with commas, as in [a, b] or { a: 1, b: 2 }',
  ),
  inValue(
    /^(?:\{[^{}]*\}|\[[^[\]]*\])(?=\s*[^\s#])/,
    'text follows the closing bracket',
    'write the whole value in quotes, or remove the text',
  ),
  inLine(/^(\s*(?:-\s+)*\w[\w.$-]*:)[^\s:]/, 'a space is missing after the colon', 'write name: value', ' x'),
  inLine(/^(\s*(?:-\s+)*\w[\w.$-]*)\s*=/, 'found = instead of a colon', 'write name: value', ': x'),
  inLine(
    /^(\s*(?:-\s+)*(?:"[^"]*"|'[^']*'|[^\s"'{}[\]:#-][^\s{}:#]*))\s*(?:#.*)?$/,
    'a colon is missing at the end of the line',
    'write a colon after the name, as in "name:"',
    ':',
  ),
  inLine(
    /^(\s*(?:-\s+)*\w[\w.$-]*)\s+[^\s:#]/,
    'a colon is missing after the name',
    'write name: value',
    ': x',
  ),
  inLine(
    /^(\s*)-\s+(\S.*)$/,
    'a list item appears among the keys of a map',
    'remove the "- ", or begin every line of the list with it',
    '',
  ),
  inLine(
    /^(\s*):\s*\S/,
    'the line begins with a colon',
    'write a name before the colon, as in "name:"',
    'x:',
  ),
];

/**
 * A mistake in the value of a key. The fix has another value.
 * @param pattern matches the value up to the mistake; its group replaces `$1` in the texts
 */
function inValue(pattern: RegExp, what: string, next: string): Fixer {
  return (line) => {
    const [, start = '', value] = PAIR.exec(line) ?? [];
    const [before, group = ''] = (value && pattern.exec(value)) || [];
    if (before === undefined) return undefined;
    const filled = (text: string) => text.replace('$1', () => group);
    return {
      column: start.length + before.length + 1,
      what: filled(what),
      next: filled(next),
      line: `${start}x`,
    };
  };
}

/**
 * A mistake anywhere in a line.
 * @param pattern its first group is the text before the mistake; a second one is the text after it that the fix keeps
 * @param instead what the fix has between them
 */
function inLine(pattern: RegExp, what: string, next: string, instead: string): Fixer {
  return (line) => {
    const [, before, after = ''] = pattern.exec(line) ?? [];
    if (before === undefined) return undefined;
    return { column: before.length + 1, what, next, line: before + instead + after };
  };
}

/** The possible fixes of a line on its own. */
export function lineFixes(lines: readonly string[], index: number): readonly Fix[] {
  const line = lineAt(lines, index);
  return fixers.flatMap((fixer) => {
    const fix = fixer(line);
    return fix === undefined ? [] : [{ index, ...fix }];
  });
}

/** The number of spaces that a line begins with. */
export function depthOf(line: string): number {
  return line.length - line.replace(/^ +/, '').length;
}
