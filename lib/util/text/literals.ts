// Tells the code of a JavaScript or TypeScript file from its texts, without the cost of a parser.

/** A string, or a part of a template between its holes. */
export interface Literal {
  /** The index of its first character, behind the quote or the hole. */
  readonly at: number;
  readonly raw: string;
  readonly kind: 'string' | 'template' | 'tagged';
}

const STRING = /'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"/sy;
const COMMENT = /\/\/.*|\/\*[\s\S]*?\*\//y;
const REGEX = /(?<=(?:^|[=(,:[!&|?;{>]|\breturn)\s*)\/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\\n[])+\//y;
const TEMPLATE = /(?:\\.|\$(?!\{)|[^`\\$])*/sy;
const TAG = /(?<=[\w)\]])(?<!\breturn)`/y;
const NEXT = /['"`/{}]/g;

/** @returns the literals, and the source with spaces in place of their content, of comments and of regular expressions */
export function scan(source: string): { readonly code: string; readonly literals: readonly Literal[] } {
  const literals: Literal[] = [];
  /** For each open brace: the kind of the template whose hole it is. */
  const open: (Literal['kind'] | undefined)[] = [];
  const match = (pattern: RegExp, at: number) => {
    pattern.lastIndex = at;
    return pattern.exec(source);
  };
  let code = '';
  const blank = (at: number, text: string) => {
    code += source.slice(code.length, at) + text.replaceAll(/[^\n]/g, ' ');
  };
  for (let next = match(NEXT, 0); next;) {
    const { 0: char, index } = next;
    let end = index + 1;
    const kind = char === '`' ? (match(TAG, index) ? 'tagged' : 'template') : char === '}' && open.pop();
    const other =
      match(STRING, index) ?? match(COMMENT, index) ?? (char === '/' ? match(REGEX, index) : null);
    if (kind) {
      const raw = match(TEMPLATE, end)?.[0] ?? '';
      literals.push({ at: end, raw, kind });
      blank(end, raw);
      end += raw.length + 1;
      if (source[end - 1] === '$') {
        open.push(kind);
        end += 1;
      }
    } else if (other) {
      if (char === '/') blank(index, other[0]);
      else {
        literals.push({ at: end, raw: other[0].slice(1, -1), kind: 'string' });
        blank(end, other[0].slice(1, -1));
      }
      end = index + other[0].length;
    } else if (char === '{') open.push(undefined);
    next = match(NEXT, end);
  }
  return { code: code + source.slice(code.length), literals };
}

/** The line and the column of an index, from 1. */
export function positionOf(source: string, at: number): { readonly line: number; readonly column: number } {
  const lines = source.slice(0, at).split('\n');
  return { line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
}
