import { counted } from '../budget.ts';

/** White space that ends a word in YAML. */
const BLANK = /^[ \t\r\n\x85\u2028\u2029]?$/;
const BREAK = /[\n\x85\u2028\u2029]/;
/** Characters that libyaml escapes, also all beyond the Basic Multilingual Plane. */
const SPECIAL = /[^\n\x20-\x7e\xa0-\ud7ff\ue000-\ufefe\uff00-\ufffd]/u;
const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['\0', '0'],
  ['\x07', 'a'],
  ['\b', 'b'],
  ['\t', 't'],
  ['\n', 'n'],
  ['\v', 'v'],
  ['\f', 'f'],
  ['\r', 'r'],
  ['\x1b', 'e'],
  ['"', '"'],
  ['\\', '\\'],
  ['\x85', 'N'],
  ['\xa0', '_'],
  ['\u2028', 'L'],
  ['\u2029', 'P'],
]);

/** How a scalar is written. */
export interface ScalarLayout {
  /** Spaces before its further lines. */
  readonly indent: number;
  /** Whether it is a key, which stays on one line. */
  readonly isKey: boolean;
  /** Whether it is between the brackets of a list or a map. */
  readonly isFlow: boolean;
  /** Whether it means the same without quotes. */
  readonly isPlain: boolean;
}

/** The text of a YAML document as it grows, with libyaml's rules for spaces and long lines. */
export class YamlLines {
  readonly #width: number;
  #text = '';
  #column = 0;
  /** Whether the next mark needs no space before it. */
  #isSpaced = true;
  #isIndented = true;

  constructor(width: number) {
    this.#width = width;
  }

  get text(): string {
    return this.#text;
  }

  get isFull(): boolean {
    return this.#column > this.#width;
  }

  /** Whether the line contains only spaces and dashes. */
  get isIndented(): boolean {
    return this.#isIndented;
  }

  /** A mark such as `-` or `:`. `isSpace`: nothing needs a space after it. */
  mark(text: string, { needsSpace = false, isSpace = false, isIndentation = false } = {}): void {
    this.#put(needsSpace && !this.#isSpaced ? ` ${text}` : text);
    this.#isSpaced = isSpace;
    this.#isIndented &&= isIndentation;
  }

  /** Begins a line, unless this one has only its indentation. */
  newLine(indent: number): void {
    const isUsed = this.#column > indent || (this.#column === indent && !this.#isSpaced);
    if (!this.#isIndented || isUsed) this.#break();
    this.#put(counted(' '.repeat(Math.max(0, indent - this.#column))));
    this.#isSpaced = true;
    this.#isIndented = true;
  }

  /** A text without quotes if that is possible, otherwise with single or double quotes. */
  scalar(text: string, layout: ScalarLayout): void {
    const allowed = allowedStyles(text);
    const isBare = layout.isPlain && (layout.isFlow ? allowed.flow : allowed.block);
    if (isBare) {
      if (!this.#isSpaced) this.#put(' ');
      this.#isSpaced = false;
      this.#isIndented = false;
      this.#words(text, layout);
    } else {
      const quote = allowed.single ? "'" : '"';
      this.mark(quote, { needsSpace: true });
      if (allowed.single) this.#words(text, layout, "''");
      else this.#escapedWords(text, layout);
      this.mark(quote);
    }
  }

  /** A long text gets line breaks instead of single spaces; a line break of the text is an empty line. */
  #words(text: string, { isKey, indent }: ScalarLayout, quote = "'"): void {
    const chars = [...text];
    for (const [i, char] of chars.entries()) {
      const [before = '', after = ''] = [chars[i - 1], chars[i + 1]];
      const isFolded =
        char === ' ' && !isKey && this.isFull && ![before, after].some((each) => /^ ?$/.test(each));
      if (isFolded) this.newLine(indent);
      else if (BREAK.test(char)) {
        if (!BREAK.test(before) && char === '\n') this.#break();
        this.#break(char);
        this.#isIndented = true;
      } else {
        if (BREAK.test(before)) this.newLine(indent);
        this.#put(char === "'" ? quote : char);
        if (char !== ' ') this.#isIndented = false;
      }
    }
    if (BREAK.test(chars.at(-1) ?? '')) this.newLine(indent);
  }

  #escapedWords(text: string, { isKey, indent }: ScalarLayout): void {
    const chars = [...text];
    for (const [i, char] of chars.entries()) {
      const [before = '', after = ''] = [chars[i - 1], chars[i + 1]];
      if (char === ' ' && !isKey && this.isFull && !/^ ?$/.test(before) && after !== '') {
        this.newLine(indent);
        if (after === ' ') this.#put('\\');
      } else this.#put(escaped(char));
    }
  }

  #break(char = '\n'): void {
    this.#text += char;
    this.#column = 0;
  }

  #put(text: string): void {
    this.#text += text;
    this.#column += [...text].length;
  }
}

function escaped(char: string): string {
  if (!SPECIAL.test(char) && !/["\\\n]/.test(char)) return char;
  const letter = ESCAPES.get(char);
  if (letter !== undefined) return `\\${letter}`;
  const code = char.codePointAt(0) ?? 0;
  const [sign, length] = code <= 0xff ? ['x', 2] : code <= 0xffff ? ['u', 4] : ['U', 8];
  return `\\${sign}${code.toString(16).toUpperCase().padStart(Number(length), '0')}`;
}

/** Whether a text can be without quotes, in a block or between brackets, or in single quotes. */
function allowedStyles(text: string) {
  if (text === '') return { flow: false, block: true, single: true };
  const isBlank = (at: number) => BLANK.test(text.charAt(at));
  const isSpecial = SPECIAL.test(text) || / [\n\x85\u2028\u2029]/.test(text);
  const single = !isSpecial && !/[\n\x85\u2028\u2029] /.test(text);
  const isMark =
    /^(?:---|\.\.\.|[#,[\]{}&*!|>'"%@`])/.test(text) ||
    (/^[-?:]/.test(text) && isBlank(1)) ||
    /:(?:[ \t\r\n\x85\u2028\u2029]|$)|[ \t\r\n\x85\u2028\u2029]#/.test(text);
  const block = single && !isMark && !BREAK.test(text) && !/^ | $/.test(text);
  return { flow: block && !/[,?[\]{}:]/.test(text), block, single };
}
