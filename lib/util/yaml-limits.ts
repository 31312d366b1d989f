// The YAML parser needs about 1 KB for each value and recurses for each level, and even its lexer takes seconds for a million
// values. So a scanner that builds nothing checks the limits first.
import { inputError } from './errors.ts';
import { LIMITS } from './limits.ts';
import { positionOf } from './text/literals.ts';

/** Nested aliases can expand a small file to gigabytes; no real inventory has this many values. */
export const MAX_VALUES = 1_000_000;

/**
 * Rejects YAML that is nested too deeply, or that has too many values once its aliases are expanded.
 * @param file the name for the error's location
 * @throws PlayError `input`
 */
export function checkYamlLimits(text: string, file?: string): void {
  const { values, depth, offset } = measureYaml(text);
  if (values <= MAX_VALUES && depth <= LIMITS.nesting) return;
  const where = file === undefined ? {} : { where: { file, ...positionOf(text, offset) } };
  if (values <= MAX_VALUES)
    throw inputError(`the YAML is nested too deeply: more than ${LIMITS.nesting} levels`, {
      ...where,
      next: 'use fewer levels',
    });
  throw inputError(`the YAML has more than ${MAX_VALUES} values, with its aliases expanded`, {
    ...where,
    next: 'split the data into several files, or use fewer aliases',
  });
}

/** Counts the values, without map keys, and the levels. It stops at the first token that exceeds a limit, and returns its offset. */
export function measureYaml(text: string): { values: number; depth: number; offset: number } {
  const scanner = new Scanner(text);
  let offset = 0;
  while (scanner.offset < text.length && scanner.values <= MAX_VALUES && scanner.depth <= LIMITS.nesting) {
    offset = scanner.offset;
    scanner.readToken();
  }
  return { values: scanner.values, depth: scanner.depth, offset };
}

/** Each pattern matches where a token ends. */
const END = {
  spaces: /(?=[^ \t\r])/g,
  indentation: /(?=[^ ])/g,
  line: /(?=\n)/g,
  name: /(?=[ \t\r\n,[\]{}])/g,
  plain: /(?=:[ \t\r\n]|[ \t]#|\n)/g,
  plainInFlow: /(?=[,[\]{}]|:[ \t\r\n]|[ \t\n]#)/g,
};

interface Collection {
  readonly kind: 'list' | 'map' | 'flow';
  readonly column: number;
  readonly anchor: string | undefined;
  /** The number of values before its first item. */
  readonly valuesBefore: number;
}

/** Follows the structure of YAML just enough to count. It accepts any text: syntax errors are left to the parser. */
class Scanner {
  values = 1;
  /** The deepest level so far. */
  depth = 0;
  offset = 0;
  readonly #text: string;
  readonly #open: Collection[] = [];
  /** The number of values that an alias of each anchor adds. */
  readonly #sizes = new Map<string, number>();
  /** The anchor that the next collection gets, and the start of its line. */
  #anchor: { readonly name: string; readonly lineStart: number } | undefined;
  #lineStart = 0;
  /** Where the current key or value begins in a block collection. */
  #entryColumn: number | undefined;
  #isInFlow = false;
  #expectsFlowItem = false;

  constructor(text: string) {
    this.#text = text;
  }

  readToken(): void {
    const text = this.#text;
    const start = this.offset;
    const char = text.charAt(start);
    const column = start - this.#lineStart;
    this.offset += 1;
    if (char === '\n' || (char === '\ufeff' && start === 0)) {
      this.#lineStart = this.offset;
      if (!this.#isInFlow) this.#entryColumn = undefined;
    } else if (char === ' ' || char === '\t' || char === '\r') {
      if (text[this.offset] === ' ') this.#skipTo(END.spaces);
    } else if (char === '#' || (char === '%' && column === 0)) this.#skipTo(END.line);
    else if (column === 0 && text.startsWith('---', start) && this.#isBlank(start + 3)) this.offset += 2;
    else if (this.#isInFlow && (char === ',' || char === ']' || char === '}')) {
      this.#anchor = undefined;
      this.#expectsFlowItem = char === ',';
      if (char !== ',') this.#close();
    } else {
      if (this.#expectsFlowItem) this.values += 1;
      this.#expectsFlowItem = false;
      this.#entryColumn ??= column;
      this.#readContent(char, column);
    }
  }

  #readContent(char: string, column: number): void {
    if (char === '[' || char === '{') {
      this.#push('flow', column, this.#anchor?.name);
      this.#expectsFlowItem = true;
    } else if (char === '"' || char === "'") this.#skipQuoted(char);
    else if (char === '&' || char === '*' || char === '!') this.#readProperty(char);
    else if ((char === '-' || char === ':' || char === '?') && this.#isBlank(this.offset))
      this.#readIndicator(char, char === ':' ? (this.#entryColumn ?? column) : column);
    else if (this.#isInFlow) {
      if (char !== ':') this.#skipTo(END.plainInFlow);
    } else {
      this.#skipTo(char === '|' || char === '>' ? END.line : END.plain);
      this.#skipIndentedLines();
    }
  }

  #readProperty(char: string): void {
    const start = this.offset;
    this.#skipTo(END.name);
    const name = this.#text.slice(start, this.offset);
    if (char === '*') this.values += this.#sizes.get(name) ?? 0;
    if (char !== '&') return;
    this.#anchor = { name, lineStart: this.#lineStart };
    this.#sizes.set(name, 1);
  }

  #readIndicator(char: string, column: number): void {
    // An anchor on the line of a key belongs to the key.
    const anchor = this.#anchor?.lineStart === this.#lineStart ? undefined : this.#anchor?.name;
    this.#anchor = undefined;
    if (this.#isInFlow) return;
    const kind = char === '-' ? 'list' : 'map';
    let top = this.#open.at(-1);
    // A list may have the same indentation as the map that contains it.
    while (top && (top.column > column || (top.column === column && top.kind === 'list' && kind === 'map'))) {
      this.#close();
      top = this.#open.at(-1);
    }
    if (top?.column !== column || top.kind !== kind) this.#push(kind, column, anchor);
    if (char !== '?') this.values += 1;
    this.#entryColumn = undefined;
  }

  /** Two single quotes in a row end one string and begin another, which gives the same counts. */
  #skipQuoted(quote: string): void {
    const text = this.#text;
    let at = this.offset;
    while (at < text.length && text[at] !== quote) at += quote === '"' && text[at] === '\\' ? 2 : 1;
    this.offset = at + 1;
  }

  /** At the end of a line, skips the further lines of a plain scalar or a block scalar. */
  #skipIndentedLines(): void {
    const text = this.#text;
    const parent = this.#open.at(-1)?.column ?? -1;
    while (text[this.offset] === '\n') {
      const lineEnd = this.offset;
      this.offset += 1;
      if (text[this.offset] === ' ') this.#skipTo(END.indentation);
      if (this.offset - lineEnd - 1 <= parent && !this.#isBlank(this.offset)) {
        this.offset = lineEnd;
        return;
      }
      this.#skipTo(END.line);
    }
  }

  #skipTo(end: RegExp): void {
    end.lastIndex = this.offset;
    this.offset = end.test(this.#text) ? end.lastIndex : this.#text.length;
  }

  #isBlank(offset: number): boolean {
    const char = this.#text[offset];
    return char === ' ' || char === '\n' || char === '\r' || char === '\t' || char === undefined;
  }

  #push(kind: Collection['kind'], column: number, anchor: string | undefined): void {
    this.depth = Math.max(this.depth, this.#open.push({ kind, column, anchor, valuesBefore: this.values }));
    this.#anchor = undefined;
    this.#isInFlow = kind === 'flow';
  }

  #close(): void {
    const closed = this.#open.pop();
    if (closed?.anchor !== undefined) this.#sizes.set(closed.anchor, 1 + this.values - closed.valuesBefore);
    this.#isInFlow = this.#open.at(-1)?.kind === 'flow';
  }
}
