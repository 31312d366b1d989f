// Decides whether an interpreter reads a value literally at its place in a program text.
import { MARK } from './commands.ts';
import type { Embedded } from './reader.ts';

const WORDS = /^[\p{L}\p{N} _@%+=:,./?-]*$/u;
const IN_BASIC_PATTERN = /[\\\n*[]|^\^|\$$/;
const IN_EXTENDED_PATTERN = /[\\\n*[^$?(){|]/;
const PATTERN = String.raw`(?:\\.|\[\^?\]?(?:\[:\w+:\]|[^\]])*\]|(?!\1)[^\\[])*`;
const REPLACEMENT = String.raw`(?:\\.|(?!\1)[^\\])*`;
const SUBSTITUTION = String.raw`^[sy]([^\\\n])${PATTERN}`;
const ADDRESS = String.raw`^(?:\\|(?=/))(.)${PATTERN}`;
const regex = (source: string): RegExp => new RegExp(source, 's');
const OPEN_PATTERNS = [`${SUBSTITUTION}$`, `${ADDRESS}$`].map(regex);
const OPEN_REPLACEMENT = regex(String.raw`${SUBSTITUTION}\1${REPLACEMENT}$`);
const COMPLETE_PARTS = [
  regex(String.raw`${SUBSTITUTION}\1${REPLACEMENT}\1[gpiImM\d]*`),
  regex(String.raw`${ADDRESS}\1[IM]*`),
  /^(?:[\s\d_,$!~+;{}=dDgGhHnNpPqx]+|[:btT][^;\n]*[;\n]|[aicrw#](?:\\.|[^\\\n])*\n)/s,
];
/** Code that may run a string, or whose quotes cannot be counted. */
const UNCLEAR = /system|exec|eval|popen|spawn|getline|program|`|\$\w*\$|\\!|^\s*\.sh|--|\/\*|#/im;
const SQL = /^(?:psql|mysql|mariadb|sqlite)$/;
/** A comment line without quotes, the name of a privilege, and a server setting other than a shell command. */
const HARMLESS_SQL =
  /^[ \t]*-- [\w ,.:()-]*$|\bgrant [a-z, ]+ on\b|\balter\s+system\b(?!\s+set\s+\S*_command)/gim;

/** What a place gives a meaning to. */
interface Place {
  readonly special: RegExp;
  readonly delimiter?: string | undefined;
}

/**
 * How the interpreter reads the value.
 * @returns `escaped` if the caller has put a backslash before each special character
 */
export function interpretation(embedded: Embedded, value: string): 'literal' | 'escaped' | 'code' {
  const { reader, text } = embedded;
  if (text.trim() === MARK) return 'literal';
  const before = text.slice(0, text.indexOf(MARK));
  const place = expressionPlace(embedded, before);
  if (place) {
    if (isLiteralAt(place, value)) return 'literal';
    return isLiteralAt(place, value.replaceAll(/\\[^\w\s\\]/g, '_')) ? 'escaped' : 'code';
  }
  const isInString = reader === 'sed' || /['"]/.test(before.replaceAll(/'[^']*'|"[^"]*"/g, ''));
  const string = stringPlace(embedded, before);
  const isLiteral =
    (isInString && WORDS.test(value)) ||
    (string !== undefined && isLiteralAt(string, value)) ||
    (reader === 'sed' && /^[\d,$]+$/.test(value)) ||
    (/^[jy]q$/.test(reader) && /^(?:[\w.]|\[\d*\])*$/.test(value));
  return isLiteral ? 'literal' : 'code';
}

function isLiteralAt({ special, delimiter }: Place, value: string): boolean {
  return !special.test(value) && !(delimiter !== undefined && value.includes(delimiter));
}

/** A regular expression or a replacement of sed. Short programs of awk and Perl have the same syntax. */
function expressionPlace({ reader, text, words = [] }: Embedded, before: string): Place | undefined {
  if (!/^(?:sed|perl|[gm]?awk)$/.test(reader)) return undefined;
  const isBasic = reader === 'sed' && !words.some((word) => /^-[nsuz]*[Er]|^--regexp-extended$/.test(word));
  for (let rest = before; rest !== '';) {
    const pattern = firstMatch(OPEN_PATTERNS, rest);
    const delimiter = (pattern ?? OPEN_REPLACEMENT.exec(rest))?.[1];
    if (delimiter !== undefined) {
      // The flag `e` executes the replacement.
      const laterParts = text.slice(before.length).split(delimiter).slice(1);
      const isExecuted =
        !pattern && laterParts.some((part) => /^[gpimsx\d]*e[egpimsx]*(?:$|[\s;}])/i.test(part));
      if (isExecuted || /[\w\s({[<]/.test(delimiter)) return undefined;
      if (reader === 'perl') return { delimiter, special: pattern ? /[\\\n*[^$?(){|@]/ : /[\\$@]/ };
      return { delimiter, special: !pattern ? /[\\\n&]/ : isBasic ? IN_BASIC_PATTERN : IN_EXTENDED_PATTERN };
    }
    if (reader === 'sed' && /^[aicrw](?:\\.|[^\\\n])*$/s.test(rest)) return { special: /[\\\n]/ };
    const complete = firstMatch(COMPLETE_PARTS, rest);
    if (!complete) return undefined;
    rest = rest.slice(complete[0].length);
  }
  return undefined;
}

function firstMatch(patterns: readonly RegExp[], text: string): RegExpExecArray | null | undefined {
  return patterns.map((pattern) => pattern.exec(text)).find(Boolean);
}

/** A string literal that is only data. In a general-purpose language, this is evident only in a single short expression. */
function stringPlace({ reader, text }: Embedded, before: string): Place | undefined {
  const open = /^(?:[^'"]|'(?:\\[^']|[^'\\])*'|"(?:\\.|[^"\\])*")*(['"])(?:\\[^(']|[^'"\\])*$/s.exec(before);
  const delimiter = open?.[1];
  const code = SQL.test(reader) ? text.replaceAll(HARMLESS_SQL, ' ') : text;
  if (delimiter === undefined || UNCLEAR.test(code)) return undefined;
  if (/^[jy]q$/.test(reader) || (reader.endsWith('awk') && !/(?<!\|)\|(?!\|)/.test(text)))
    return { delimiter, special: /[\\\n]/ };
  if (SQL.test(reader)) return { delimiter, special: /[\\\n]/ };
  if (/[\s=;]/.test(text) || /^(?:sed|expect|t?csh|fish|s?ftp|[gm]?awk)$/.test(reader)) return undefined;
  const interpolates =
    /\br?fr?['"]/i.test(before) || (delimiter === '"' && /^(?:perl|ruby|php)$/.test(reader));
  return { delimiter, special: interpolates ? /[\\\n$@{}]/ : /[\\\n]/ };
}
