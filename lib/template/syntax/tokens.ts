import { inputError, type PlayError } from '../../util/errors.ts';
import { refuseDeep } from '../../util/limits.ts';
import { decodeEscapes } from './escapes.ts';

/** A word of an expression. `end` follows the last one. */
export interface Token {
  readonly kind: 'name' | 'number' | 'string' | 'sign' | 'end';
  /** The word; of a string its value, without the quotes. */
  readonly text: string;
}

/** A piece of a template: text, `{{ an expression }}`, or `{% a statement %}`. */
export type Block =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'output' | 'statement'; readonly tokens: readonly Token[]; readonly source: string };

const NUMBER = String.raw`0[xX][\da-fA-F_]+|0[oO][0-7_]+|0[bB][01_]+|\d[\d_]*`;
const FRACTION = String.raw`\d[\d_]*(?:\.\d[\d_]*(?:[eE][-+]?\d+)?|[eE][-+]?\d+)`;
const STRING = String.raw`'(?:[^'\\]|\\[\s\S])*'|"(?:[^"\\]|\\[\s\S])*"`;
const SIGN = String.raw`\/\/|\*\*|==|!=|>=|<=|[-+*\/%~[\](){}=.:|,<>]`;
const WORD = new RegExp(
  `(?<name>[\\p{L}_][\\p{L}\\p{N}_]*)|(?<number>${FRACTION}|${NUMBER})|(?<string>${STRING})|(?<sign>${SIGN})`,
  'uy',
);
/** After a dot, `0.1` is two indexes. */
const INDEX = /(?<number>\d+)/y;
const RAW = /\{%[-+]?\s*raw\s*(-?)%\}([\s\S]*?)\{%(-?)\+?\s*endraw\s*(?:-%\}\s*|\+%\}|%\}\n?)/y;

/**
 * Splits a template, with Ansible's rules for white space: a line break directly after a statement or a comment is
 * removed, and a `-` next to a brace removes all white space on its side.
 * @throws PlayError `input` for a brace that is never closed and for a character that no expression has
 */
export function splitBlocks(template: string): readonly Block[] {
  const blocks: Block[] = [];
  const opening = /\{([{%#])([-+]?)/g;
  let at = 0;
  for (;;) {
    opening.lastIndex = at;
    const found = opening.exec(template);
    const before = template.slice(at, found?.index);
    const text = found?.[2] === '-' ? before.trimEnd() : before;
    if (text !== '') blocks.push({ kind: 'text', text });
    if (found === null) return blocks;
    RAW.lastIndex = found.index;
    const raw = RAW.exec(template);
    if (raw !== null) {
      const [all, after, literal = '', before] = raw;
      const started = after === '-' ? literal.trimStart() : literal;
      blocks.push({ kind: 'text', text: before === '-' ? started.trimEnd() : started });
      at = found.index + all.length;
    } else if (found[1] === '#') at = commentEnd(template, found.index);
    else {
      const isOutput = found[1] === '{';
      const start = found.index + found[0].length;
      const { tokens, end, next } = words(template, start, isOutput);
      blocks.push({
        kind: isOutput ? 'output' : 'statement',
        tokens,
        source: `${isOutput ? '{{' : '{%'} ${template.slice(start, end).trim()} ${isOutput ? '}}' : '%}'}`,
      });
      at = next;
    }
  }
}

function commentEnd(template: string, start: number): number {
  const closing = /-#\}\s*|\+#\}|#\}\n?/g;
  closing.lastIndex = start + 2;
  if (closing.exec(template) === null) throw neverClosed('{#', start);
  return closing.lastIndex;
}

/** The words of an expression or a statement, where its text ends, and where the next block begins. */
function words(template: string, start: number, isOutput: boolean) {
  const closing = isOutput ? /-\}\}\s*|\}\}/y : /-%\}\s*|\+%\}|%\}\n?/y;
  const tokens: Token[] = [];
  let braces = 0;
  let depth = 0;
  for (let at = start; ; ) {
    at += /^\s*/.exec(template.slice(at))?.[0].length ?? 0;
    closing.lastIndex = at;
    // Within a map, }} closes the map and another one.
    if (braces === 0 && closing.test(template)) return { tokens, end: at, next: closing.lastIndex };
    if (at >= template.length) throw neverClosed(isOutput ? '{{' : '{%', start - 2);
    const pattern = tokens.at(-1)?.text === '.' && /\d/.test(template.charAt(at)) ? INDEX : WORD;
    pattern.lastIndex = at;
    const found = pattern.exec(template);
    if (found === null) throw unexpected(template.charAt(at), at);
    const token = tokenOf(found, isOutput);
    if (token.kind === 'sign' && token.text === '{') braces += 1;
    if (token.kind === 'sign' && token.text === '}') braces -= 1;
    if (token.kind === 'sign')
      depth += Number('([{'.includes(token.text)) - Number(')]}'.includes(token.text));
    refuseDeep(depth, 'the template');
    tokens.push(token);
    at += found[0].length;
  }
}

function tokenOf({ 0: text, groups = {} }: RegExpExecArray, isOutput: boolean): Token {
  if (groups['name'] !== undefined) return { kind: 'name', text };
  if (groups['number'] !== undefined) return { kind: 'number', text: text.replaceAll('_', '') };
  if (groups['string'] === undefined) return { kind: 'sign', text };
  // As in Ansible: in {{ … }} a backslash is a plain character, so that regular expressions need no second one.
  const inner = text.slice(1, -1);
  return { kind: 'string', text: isOutput ? inner.replace(/\\(['"])/g, '$1') : decodeEscapes(inner) };
}

function neverClosed(brace: string, at: number): PlayError {
  return inputError(`the template has a "${brace}" that is never closed`, {
    why: `it is character ${at + 1} of the value`,
    next: `close it with "${{ '{{': '}}', '{%': '%}', '{#': '#}' }[brace]}", or mark the value as literal text with !unsafe`,
  });
}

function unexpected(char: string, at: number): PlayError {
  return inputError(`the template can't be read at the character ${JSON.stringify(char)}`, {
    why: `it is character ${at + 1} of the value${/['"]/.test(char) ? ', and the quote is never closed' : ''}`,
    next: 'correct the expression, or mark the value as literal text with !unsafe',
  });
}
