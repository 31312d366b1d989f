import { decodeString } from '../../template/syntax/escapes.ts';
import { inputError } from '../../util/errors.ts';
import { refuseDeep } from '../../util/limits.ts';
import type { Value } from '../inventory.ts';

const STRING_OPENING = /(?:[rRuU]|[bB][rR]?|[rR][bB])?('''|"""|'|")/y;
/** An escape that Python refuses, or that needs the names of Unicode. */
const UNREADABLE =
  /(?:^|[^\\])(?:\\\\)*\\(?:x(?![\da-fA-F]{2})|u(?![\da-fA-F]{4})|U(?!00(?:0[\da-fA-F]|10)[\da-fA-F]{4})|N)/;

const FLOAT =
  /(?:(?:\d(?:_?\d)*)?\.\d(?:_?\d)*|\d(?:_?\d)*\.)(?:[eE][-+]?\d(?:_?\d)*)?|\d(?:_?\d)*[eE][-+]?\d(?:_?\d)*/y;
const WHOLE = /0[xX](?:_?[\da-fA-F])+|0[oO](?:_?[0-7])+|0[bB](?:_?[01])+|[1-9](?:_?\d)*|0(?:_?0)*/y;
const BLANKS = /[ \t\f\r\n]*(?:#.*)?/y;
const NAMES: Readonly<Record<string, Value>> = { True: true, False: false, None: null };

/**
 * The value of a Python literal, as Ansible reads values in INI inventories (`ast.literal_eval`), in JSON's types.
 * Undefined for any other text, such as `yes`, `10.0.0.1` or `0777`.
 * @throws PlayError `input`, without a place, for a whole number that can't be represented exactly
 */
export function pythonLiteral(text: string): Value | undefined {
  // Most values are a word or a path.
  if (/^[A-Za-z_/~$@%][\w./-]*$/.test(text)) return Object.hasOwn(NAMES, text) ? NAMES[text] : undefined;
  return new Literal(text).read();
}

/** Each method returns undefined when the text is not a literal. */
class Literal {
  readonly #text: string;
  #at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
  }

  read(): Value | undefined {
    const items = this.#items('');
    return items && (items.isTuple ? items.values : items.values[0]);
  }

  /** Values separated by commas up to the closing bracket, or to the end of the text for an empty one. */
  #items(close: string): { readonly values: readonly Value[]; readonly isTuple: boolean } | undefined {
    const values: Value[] = [];
    while (!this.#ends(close)) {
      const value = this.#value();
      if (value === undefined) return undefined;
      values.push(value);
      if (this.#takes(',')) continue;
      return this.#ends(close) ? { values, isTuple: values.length > 1 } : undefined;
    }
    return { values, isTuple: values.length > 0 };
  }

  #value(): Value | undefined {
    refuseDeep(this.#depth, 'the value');
    this.#depth += 1;
    const value = this.#any();
    this.#depth -= 1;
    return value;
  }

  #any(): Value | undefined {
    this.#skip(BLANKS);
    const char = this.#text.charAt(this.#at);
    if (char === '(') return this.#parentheses();
    if (char === '[') {
      this.#at += 1;
      return this.#items(']')?.values;
    }
    if (char === '{') return this.#map();
    if (char === '-' || char === '+') return this.#signed(char);
    const name = this.#skip(/(?:True|False|None)(?!\w)/y);
    if (name !== '') return NAMES[name];
    return /[\d.]/.test(char) ? this.#number() : this.#string();
  }

  #parentheses(): Value | undefined {
    this.#at += 1;
    const items = this.#items(')');
    if (items === undefined) return undefined;
    return items.isTuple || items.values.length === 0 ? items.values : items.values[0];
  }

  #map(): Value | undefined {
    this.#at += 1;
    const entries: [string, Value][] = [];
    while (!this.#ends('}')) {
      const key = this.#value();
      const value = key !== undefined && this.#takes(':') ? this.#value() : undefined;
      if (value === undefined) return undefined;
      entries.push([typeof key === 'string' ? key : JSON.stringify(key), value]);
      if (this.#takes(',')) continue;
      return this.#ends('}') ? Object.fromEntries(entries) : undefined;
    }
    return Object.fromEntries(entries);
  }

  #signed(sign: string): Value | undefined {
    this.#at += 1;
    this.#skip(BLANKS);
    if (/[-+]/.test(this.#text.charAt(this.#at))) return undefined;
    const value = this.#value();
    if (typeof value !== 'number') return undefined;
    return sign === '-' ? 0 - value : value;
  }

  #number(): Value | undefined {
    const float = this.#skip(FLOAT);
    const digits = (float || this.#skip(WHOLE)).replaceAll('_', '');
    if (digits === '') return undefined;
    const value = Number(digits);
    if (!Number.isFinite(value)) return undefined;
    if (float === '' && !Number.isSafeInteger(value)) {
      throw inputError('a whole number is too large to be represented exactly', {
        next: `write it as a string: '"${digits}"'`,
      });
    }
    return value;
  }

  /** Strings next to each other are one string. */
  #string(): Value | undefined {
    let whole: string | undefined;
    for (;;) {
      const part = readPythonString(this.#text, this.#at);
      if (part === undefined) return whole;
      whole = (whole ?? '') + part.value;
      this.#at = part.end;
      this.#skip(BLANKS);
    }
  }

  /** Whether the closing bracket, which is skipped, or the end of the text is next. */
  #ends(close: string): boolean {
    this.#skip(BLANKS);
    return close === '' ? this.#at === this.#text.length : this.#takes(close);
  }

  #takes(char: string): boolean {
    this.#skip(BLANKS);
    if (this.#text.charAt(this.#at) !== char) return false;
    this.#at += 1;
    return true;
  }

  /** The text that matches here; empty if none does. */
  #skip(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0] ?? '';
    this.#at += found.length;
    return found;
  }
}

/**
 * A Python string at an offset of a text: `'…'`, `"…"`, with three quotes, raw or as bytes.
 * @returns its value and the offset after it; undefined if there is none, or if it is malformed
 */
function readPythonString(
  text: string,
  start: number,
): { readonly value: string; readonly end: number } | undefined {
  STRING_OPENING.lastIndex = start;
  const [opening, quote] = STRING_OPENING.exec(text) ?? [];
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
