import { decodeString } from '../../template/syntax/escapes.ts';

const OPENING = /(?:[rRuU]|[bB][rR]?|[rR][bB])?('''|"""|'|")/y;
/** An escape that Python refuses, or that needs the names of Unicode. */
const UNREADABLE =
  /(?:^|[^\\])(?:\\\\)*\\(?:x(?![\da-fA-F]{2})|u(?![\da-fA-F]{4})|U(?!00(?:0[\da-fA-F]|10)[\da-fA-F]{4})|N)/;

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
  const isRaw = /^[bu]?r/i.test(opening);
  if (!isRaw && UNREADABLE.test(body)) return undefined;
  return { value: isRaw ? body : decodeString(body), end: end + quote.length };
}
