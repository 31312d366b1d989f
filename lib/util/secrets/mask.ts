import { lineAt } from '../text/line-at.ts';

/** Names whose values are probably secret. The path of a file is no secret. */
const NAME = /(?:pass|secret|token|credential|private|cookie|api_?key|[_-]key)(?![\w.-]*(?:file|path)\b)/;
/** Such a name, or the tag of encrypted values. */
const SECRET = new RegExp(`${NAME.source}|!vault`, 'i');
/** Such a name with the separator after it: the value begins at the end of the match. */
const SECRET_VALUE = new RegExp(String.raw`${NAME.source}[\w.-]*["']?(?:\s*[:=]\s*|\s+)(?=\S)`, 'i');
/** Indentation, dashes of a list, and a key with its colon. */
const KEY = /^\s*(?:-\s+)*(?:["']?[\w.$-]+["']?:(?:\s+|$))?/;
/** A key whose value continues on the next lines: a block of text, or a quote that is still open. */
const OPENS_TEXT = /[|>][-+\d]*\s*$|^[^"]*"[^"]*$|^[^']*'[^']*$/;
/** Between a name and its value. */
const SEPARATOR = /[\p{L}\d_"']\s*[:=]/u;
/** A password in a URL. */
export const URL_PASSWORD = /(:\/\/[^\s:/@]*:)[^\s@]+(?=@)/g;

/**
 * A line of a file, for an error. A value that may be secret is replaced with `***`, together with the rest of its line:
 * that of a key such as `db_password`, and everything below such a key.
 * @param isCode true for TypeScript, where indentation says nothing about keys
 */
export function maskedLine(lines: readonly string[], index: number, isCode = false): string {
  const line = lineAt(lines, index).replaceAll(URL_PASSWORD, '$1***');
  const above = isCode ? previous(lines, index) : secretAbove(lines, index);
  const start =
    above === undefined
      ? endOf(SECRET_VALUE, line)
      : endOf(OPENS_TEXT.test(above) || isCode ? /^\s*/ : KEY, line);
  return start === undefined || start >= line.trimEnd().length ? line : `${line.slice(0, start)}***`;
}

function endOf(pattern: RegExp, line: string): number | undefined {
  const found = pattern.exec(line);
  return found === null ? undefined : found.index + found[0].length;
}

/** The nearest line with a secret name that the line belongs to, by its indentation or because of an open quote. */
function secretAbove(lines: readonly string[], index: number): string | undefined {
  let depth = depthOf(lineAt(lines, index));
  let continues = !SEPARATOR.test(lineAt(lines, index));
  for (let i = index - 1; i >= 0 && (depth > 0 || continues); i -= 1) {
    const line = lineAt(lines, i);
    if (/^\s*(?:#.*)?$/.test(line)) continue;
    const isAbove = depthOf(line) < depth || (continues && OPENS_TEXT.test(line));
    if (isAbove && SECRET.test(line)) return line;
    depth = Math.min(depth, depthOf(line));
    continues &&= !SEPARATOR.test(line);
  }
  return undefined;
}

/** In code, the line before, if a value with a secret name begins at its end. */
function previous(lines: readonly string[], index: number): string | undefined {
  const line = lineAt(lines, index - 1);
  return SECRET.test(line) && /[:=(`]\s*$/.test(line) ? line : undefined;
}

const depthOf = (line: string): number => line.length - line.trimStart().length;
