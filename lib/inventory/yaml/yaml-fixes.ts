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
/** What YAML reserves at the beginning of a value. */
const RESERVED = /^(?:[@`%*&!|>]|\?(?=\s))/;

/** The fixes for a line on its own, the most specific first. */
const fixers: readonly Fixer[] = [
  (line) =>
    inValue(line, (value) => {
      if (!/^\{[{%#]/.test(value)) return undefined;
      const next = 'write the whole value in double quotes: name: "{{ … }}"';
      return { what: `a value that begins with ${value.slice(0, 2)} is not in quotes`, next, value: 'x' };
    }),
  (line) =>
    inValue(line, (value) => {
      const [first] = RESERVED.exec(value) ?? [];
      if (first === undefined) return undefined;
      const next = `write the whole value in quotes: name: "${first}…"`;
      return { what: `a value that begins with ${first} is not in quotes`, next, value: 'x' };
    }),
  (line) =>
    inValue(line, (value) => {
      if (!/^-\s/.test(value)) return undefined;
      const next = 'write each item on its own line below the key, as in "- item"';
      return { what: 'a list begins on the line of its key', next, value: 'x' };
    }),
  (line) => {
    const [, before] = /^(.*["'\]}])#/.exec(line) ?? [];
    if (before === undefined) return undefined;
    return {
      column: before.length + 1,
      what: 'a space is missing before the # of a comment',
      next: 'write a space before #',
      line: before,
    };
  },
  (line) =>
    inValue(line, (value) => {
      const [quoted] = /^(?:"(?:[^"\\]|\\.)*"|'(?:[^']|'')*')(?=\s*[^\s#])/.exec(value) ?? [];
      if (quoted === undefined) return undefined;
      const next = `write the whole value in quotes; for a quote within it, use the other kind: '"a" b'`;
      return { what: 'text follows the closing quote', next, value: 'x', at: quoted.length };
    }),
  (line) =>
    inValue(line, (value) => {
      const at = /^"(?:[^"\\]|\\[0abtnvfre "/\\N_LPxuU\t])*\\/.exec(value)?.[0].length;
      if (at === undefined || !/^".*"\s*(?:#.*)?$/.test(value)) return undefined;
      const next = 'use single quotes, in which a backslash has no meaning, or write \\\\';
      return {
        what: 'unknown escape sequence after a backslash in double quotes',
        next,
        value: 'x',
        at: at - 1,
      };
    }),
  (line) =>
    inValue(line, (value) => {
      const at = /^[^"'{[#]*?:(?=\s|$)/.exec(value)?.[0].length;
      if (at === undefined) return undefined;
      const next = 'write the whole value in quotes, or the second key on a line of its own';
      return {
        what: 'a second colon in the line, and the value is not in quotes',
        next,
        value: 'x',
        at: at - 1,
      };
    }),
  (line) =>
    inValue(line, (value) => {
      if (!/^(?:\{.*\}|\[.*\])\s*(?:#.*)?$/.test(value)) return undefined;
      const next = 'separate its entries with commas, as in [a, b] or { a: 1, b: 2 }';
      return { what: 'a list or map in brackets is malformed', next, value: 'x' };
    }),
  (line) =>
    inValue(line, (value) => {
      const [bracketed] = /^(?:\{[^{}]*\}|\[[^[\]]*\])(?=\s*[^\s#])/.exec(value) ?? [];
      if (bracketed === undefined) return undefined;
      const next = 'write the whole value in quotes, or remove the text';
      return { what: 'text follows the closing bracket', next, value: 'x', at: bracketed.length };
    }),
  (line) => {
    const [, name] = /^(\s*(?:-\s+)*\w[\w.$-]*):[^\s:]/.exec(line) ?? [];
    if (name === undefined) return undefined;
    return {
      column: name.length + 2,
      what: 'a space is missing after the colon',
      next: 'write name: value',
      line: `${name}: x`,
    };
  },
  (line) => {
    const [, name] = /^(\s*(?:-\s+)*\w[\w.$-]*)\s*=/.exec(line) ?? [];
    if (name === undefined) return undefined;
    return {
      column: name.length + 1,
      what: 'found = instead of a colon',
      next: 'write name: value',
      line: `${name}: x`,
    };
  },
  (line) => {
    const [, key] =
      /^(\s*(?:-\s+)*(?:"[^"]*"|'[^']*'|[^\s"'{}[\]:#-][^\s{}:#]*))\s*(?:#.*)?$/.exec(line) ?? [];
    if (key === undefined) return undefined;
    const next = 'write a colon after the name, as in "name:"';
    return {
      column: key.length + 1,
      what: 'a colon is missing at the end of the line',
      next,
      line: `${key}:`,
    };
  },
  (line) => {
    const [, name] = /^(\s*(?:-\s+)*\w[\w.$-]*)\s+[^\s:#]/.exec(line) ?? [];
    if (name === undefined) return undefined;
    return {
      column: name.length + 1,
      what: 'a colon is missing after the name',
      next: 'write name: value',
      line: `${name}: x`,
    };
  },
  (line) => {
    const [, indent = '', rest] = /^(\s*)-\s+(\S.*)$/.exec(line) ?? [];
    if (rest === undefined) return undefined;
    const next = 'remove the "- ", or begin every line of the list with it';
    return { column: indent.length + 1, what: 'an item of a list is among keys', next, line: indent + rest };
  },
  (line) => {
    const [, indent] = /^(\s*):\s*\S/.exec(line) ?? [];
    if (indent === undefined) return undefined;
    return {
      column: indent.length + 1,
      what: 'the line begins with a colon',
      next: 'write a name before the colon, as in "name:"',
      line: `${indent}x:`,
    };
  },
];

interface ValueFix {
  readonly what: string;
  readonly next: string;
  /** What replaces the value. */
  readonly value: string;
  /** Where the mistake is in the value. */
  readonly at?: number;
}

function inValue(line: string, fix: (value: string) => ValueFix | undefined): ReturnType<Fixer> {
  const [, start = '', value] = PAIR.exec(line) ?? [];
  const found = value === undefined ? undefined : fix(value);
  if (found === undefined) return undefined;
  const { what, next, at = 0 } = found;
  return { column: start.length + at + 1, what, next, line: start + found.value };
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
