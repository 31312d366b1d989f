import { LETTERS } from '../../template/syntax/escapes.ts';

const OPENING = /(?:[rRuU]|[bB][rR]?|[rR][bB])?('''|"""|'|")/y;
const ESCAPE = /\\(?:([0-7]{1,3})|x([\da-fA-F]{2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})|([\s\S]))/g;
/** What a backslash makes of the next character. */
const SINGLE: Readonly<Record<string, string>> = { ...LETTERS, '\n': '', '\\': '\\', "'": "'", '"': '"' };

/**
 * A Python string at an offset of a text: `'…'`, `"…"`, with three quotes, raw or as bytes.
 * @returns its value and the offset after it; undefined if there is none, or if it is malformed
 */
export function readPythonString(
  text: string,
  start: number,
): { readonly value: string; readonly end: number } | undefined {
  OPENING.lastIndex = start;
  const [opening, quote] = OPENING.exec(text) ?? [];
  if (opening === undefined || quote === undefined) return undefined;
  const from = start + opening.length;
  let end = from;
  while (!text.startsWith(quote, end)) {
    if (end >= text.length || (quote.length === 1 && text.charAt(end) === '\n')) return undefined;
    end += text.charAt(end) === '\\' ? 2 : 1;
  }
  const body = text.slice(from, end);
  const value = /^[bu]?r/i.test(opening) ? body : unescaped(body);
  return value === undefined ? undefined : { value, end: end + quote.length };
}

/** Undefined for an escape that Python refuses, or that needs the names of Unicode. */
function unescaped(body: string): string | undefined {
  if (!body.includes('\\')) return body;
  if (
    /(?:^|[^\\])(?:\\\\)*\\(?:x(?![\da-fA-F]{2})|u(?![\da-fA-F]{4})|U(?!00(?:0[\da-fA-F]|10)[\da-fA-F]{4})|N)/.test(
      body,
    )
  )
    return undefined;
  return body.replace(
    ESCAPE,
    (all: string, octal?: string, hex?: string, short?: string, long?: string, char?: string) => {
      if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8));
      const code = hex ?? short ?? long;
      if (code !== undefined) return String.fromCodePoint(Number.parseInt(code, 16));
      // Python keeps the backslash of an unknown escape.
      return char !== undefined && Object.hasOwn(SINGLE, char) ? (SINGLE[char] ?? all) : all;
    },
  );
}
