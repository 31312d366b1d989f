import { inputError, type PlayError } from '../../util/errors.ts';
import type { Target } from './syntax.ts';
import type { Token } from './tokens.ts';

const END: Token = { kind: 'end', text: '' };

/** The words of an expression or a statement, read one after the other. */
export class TokenStream {
  readonly #tokens: readonly Token[];
  #at = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  /** The next word; with `ahead`, one of the words after it. */
  peek(ahead = 0): Token {
    return this.#tokens[this.#at + ahead] ?? END;
  }

  next(): Token {
    const token = this.peek();
    this.#at += 1;
    return token;
  }

  /** Consumes the next word and returns it if it is one of these. */
  skip(...texts: readonly string[]): string | undefined {
    const { kind, text } = this.peek();
    return kind === 'string' || !texts.includes(text) ? undefined : this.next().text;
  }

  isSign(...texts: readonly string[]): boolean {
    return this.peek().kind === 'sign' && texts.includes(this.peek().text);
  }

  /** @throws PlayError `input` if the next word is another one */
  expect(text: string): void {
    if (this.skip(text) === undefined) throw this.unexpected(`"${text}"`);
  }

  /** @throws PlayError `input` if a word is left */
  end(): void {
    // Jinja allows Python's colon: {% else: %}.
    this.skip(':');
    if (this.peek().kind !== 'end') throw this.unexpected('the end');
  }

  name(): string {
    if (this.peek().kind !== 'name') throw this.unexpected('a name');
    return this.next().text;
  }

  /** `a`, `a, b` or `a, (b, c)`. */
  target(): Target {
    const [first, ...others] = this.separated((): Target => {
      if (this.skip('(') === undefined) return this.name();
      const inner = this.target();
      this.expect(')');
      return inner;
    });
    return others.length === 0 ? first : [first, ...others];
  }

  /** At least one item, with commas between them. */
  separated<T>(item: () => T): readonly [T, ...T[]] {
    const items: [T, ...T[]] = [item()];
    while (this.skip(',') !== undefined) items.push(item());
    return items;
  }

  /** Items with commas between them; one may follow the last item. */
  until<T>(closing: string, item: () => T): readonly T[] {
    const items: T[] = [];
    while (this.skip(closing) === undefined) {
      if (items.length > 0) {
        this.expect(',');
        if (this.skip(closing) !== undefined) break;
      }
      items.push(item());
    }
    return items;
  }

  unexpected(expected: string): PlayError {
    const { kind, text } = this.peek();
    const found = kind === 'end' ? 'the end' : kind === 'string' ? 'a string' : `"${text}"`;
    return inputError(`the template has a syntax error: expected ${expected}, found ${found}`);
  }
}
