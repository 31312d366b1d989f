import { inputError, type Place, type PlayError } from '../../util/errors.ts';
import { refuseDeep } from '../../util/limits.ts';
import { type Source, within } from '../errors.ts';
import type { Dialect } from './dialect.ts';
import { decodeString } from './escapes.ts';

/** A word of an expression. `end` follows the last one. */
export interface Token {
  readonly kind: 'name' | 'number' | 'string' | 'sign' | 'end';
  /** The word; of a string its value, without the quotes. */
  readonly text: string;
}

/** A piece of a template: text, `{{ an expression }}`, or `{% a statement %}`. */
export type Block =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'output' | 'statement'; readonly tokens: readonly Token[]; readonly source: Source };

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
const SPACE = /\s*/y;

/** Where a template's text begins. The template of a variable has no origin. */
export interface Origin {
  readonly file: string;
  readonly line: number;
}

/**
 * Splits a template, with Jinja's rules for white space: a `-` next to a brace removes all of it on its side, and a `+` keeps what
 * the dialect would remove.
 * @throws PlayError `input` for a brace that is never closed and for a character that no expression has
 */
export function splitBlocks(template: string, dialect: Dialect, origin?: Origin): readonly Block[] {
  return new Lexer(template, dialect, origin).blocks();
}

function patternsOf(dialect: Dialect) {
  const end = (mark: string) =>
    `-${RegExp.escape(mark)}\\s*|\\+${RegExp.escape(mark)}|${RegExp.escape(mark)}${dialect.trim_blocks ? '\\n?' : ''}`;
  const starts = [dialect.block_start_string, dialect.variable_start_string, dialect.comment_start_string];
  const longestFirst = starts.sort((a, b) => b.length - a.length).map(RegExp.escape);
  const [block, output] = [dialect.block_end_string, dialect.variable_end_string].map(RegExp.escape);
  return {
    opening: new RegExp(`(${longestFirst.join('|')})([-+]?)`, 'g'),
    raw: new RegExp(`\\s*raw\\s*(?:-${block}\\s*|${block})`, 'y'),
    endRaw: new RegExp(
      `${RegExp.escape(dialect.block_start_string)}([-+]?)\\s*endraw\\s*(?:${end(dialect.block_end_string)})`,
      'g',
    ),
    comment: new RegExp(end(dialect.comment_end_string), 'g'),
    statement: new RegExp(end(dialect.block_end_string), 'y'),
    output: new RegExp(`-${output}\\s*|${output}`, 'y'),
  };
}

class Lexer {
  readonly #template: string;
  readonly #dialect: Dialect;
  readonly #patterns: ReturnType<typeof patternsOf>;
  readonly #file: string | undefined;
  readonly #blocks: Block[] = [];
  /** The line of the last place, where it starts, and up to where lines were counted. */
  readonly #last: { line: number; start: number; at: number };
  #at = 0;

  constructor(template: string, dialect: Dialect, origin: Origin | undefined) {
    this.#template = template;
    this.#dialect = dialect;
    this.#patterns = patternsOf(dialect);
    this.#file = origin?.file;
    this.#last = { line: origin?.line ?? 1, start: 0, at: 0 };
  }

  blocks(): readonly Block[] {
    const dialect = this.#dialect;
    for (;;) {
      const from = this.#at;
      const found = this.#take(this.#patterns.opening);
      const [, brace, sign] = found ?? [];
      const isOutput = brace === dialect.variable_start_string;
      this.#text(from, found?.index, isOutput && sign === '' ? '+' : sign);
      if (found === null || brace === undefined) return this.#blocks;
      if (isOutput) this.#code('output', found.index, brace, dialect.variable_end_string);
      else if (brace === dialect.comment_start_string) {
        if (!this.#take(this.#patterns.comment))
          throw this.#neverClosed(found.index, brace, dialect.comment_end_string);
      } else if (this.#take(this.#patterns.raw)) this.#raw(found.index);
      else this.#code('statement', found.index, brace, dialect.block_end_string);
    }
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#template);
    if (found !== null) this.#at = pattern.lastIndex;
    return found;
  }

  /** @param sign what follows the next brace */
  #text(from: number, to: number | undefined, sign: string | undefined): void {
    let text = this.#template.slice(from, to);
    if (sign === '-') text = text.trimEnd();
    if (sign === '' && this.#dialect.lstrip_blocks) {
      const line = text.lastIndexOf('\n') + 1;
      const isAtStart = from + line === 0 || this.#template[from + line - 1] === '\n';
      if (isAtStart && text.slice(line).trim() === '') text = text.slice(0, line);
    }
    if (text !== '')
      this.#blocks.push({ kind: 'text', text: text.replaceAll('\n', this.#dialect.newline_sequence) });
  }

  #raw(start: number): void {
    const from = this.#at;
    const end = this.#take(this.#patterns.endRaw);
    if (end === null) throw this.#neverClosed(start, 'raw', 'endraw');
    this.#text(from, end.index, end[1]);
  }

  #code(kind: 'output' | 'statement', start: number, opening: string, closing: string): void {
    const [from, where] = [this.#at, this.#place(start)];
    const tokens: Token[] = [];
    // Within a map, }} closes the map and another one.
    const brackets = closing.startsWith(']') ? '[]' : '{}';
    let [open, depth, deepest] = [0, 0, 0];
    for (;;) {
      this.#take(SPACE);
      const end = this.#at;
      if (open === 0 && this.#take(this.#patterns[kind])) {
        const source = { text: `${opening} ${this.#template.slice(from, end).trim()} ${closing}`, where };
        within(source, () => refuseDeep(deepest, 'the template'));
        this.#blocks.push({ kind, tokens, source });
        return;
      }
      if (end >= this.#template.length || open < 0) throw this.#neverClosed(start, opening, closing);
      const token = this.#token(tokens.at(-1), kind);
      tokens.push(token);
      if (token.kind !== 'sign') continue;
      open += Number(token.text === brackets[0]) - Number(token.text === brackets[1]);
      depth += Number('([{'.includes(token.text)) - Number(')]}'.includes(token.text));
      deepest = Math.max(deepest, depth);
    }
  }

  #token(last: Token | undefined, kind: Block['kind']): Token {
    const found = (last?.text === '.' && this.#take(INDEX)) || this.#take(WORD);
    if (found === null) {
      const char = this.#template.charAt(this.#at);
      const what = `the template can't be read at the character ${JSON.stringify(char)}`;
      const why = /['"]/.test(char) ? 'the quote is never closed' : undefined;
      throw this.#error(this.#at, what, 'correct the expression', why);
    }
    const { 0: text, groups = {} } = found;
    if (groups['name'] !== undefined) return { kind: 'name', text };
    if (groups['number'] !== undefined) return { kind: 'number', text: text.replaceAll('_', '') };
    if (groups['string'] === undefined) return { kind: 'sign', text };
    // As in Ansible: in a variable's {{ … }} a backslash is a plain character, so that regular expressions need no second one.
    const isLiteral = kind === 'output' && this.#file === undefined;
    const inner = text.slice(1, -1);
    return { kind: 'string', text: isLiteral ? inner.replace(/\\(['"])/g, '$1') : decodeString(inner) };
  }

  /** @param at not before the last place */
  #place(at: number): Place | undefined {
    if (this.#file === undefined) return undefined;
    const last = this.#last;
    for (; last.at < at; last.at += 1)
      if (this.#template[last.at] === '\n') [last.line, last.start] = [last.line + 1, last.at + 1];
    return { file: this.#file, line: last.line, column: at - last.start + 1 };
  }

  #neverClosed(at: number, opening: string, closing: string): PlayError {
    return this.#error(
      at,
      `the template has a "${opening}" that is never closed`,
      `close it with "${closing}"`,
    );
  }

  #error(at: number, what: string, next: string, why?: string): PlayError {
    const where = this.#place(at);
    if (where !== undefined)
      return inputError(what, {
        where,
        why,
        next: `${next}, or put literal text between {% raw %} and {% endraw %}`,
      });
    return inputError(what, {
      why: `it is character ${at + 1} of the value${why === undefined ? '' : `, and ${why}`}`,
      next: `${next}, or mark the value as literal text with !unsafe`,
    });
  }
}
