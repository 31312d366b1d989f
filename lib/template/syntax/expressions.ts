import { toFloat } from '../values.ts';
import type { Args, Comparison, Node } from './syntax.ts';
import { TokenStream } from './token-stream.ts';

const CONSTANTS: Readonly<Record<string, boolean | null>> = {
  true: true,
  True: true,
  false: false,
  False: false,
  none: null,
  None: null,
};
/** Binary operators from the weakest to the strongest, as in Jinja. */
const LEVELS: readonly (readonly string[])[] = [['+', '-'], ['~'], ['*', '/', '//', '%'], ['**']];
const NO_ARGS: Args = { positional: [], named: [] };

/** Reads expressions with Jinja's grammar. Its methods throw PlayErrors `input` without a place. */
export class Expressions extends TokenStream {
  /** An expression, or a list of several without brackets. */
  list(hasChoice = true): Node {
    const first = this.expression(hasChoice);
    if (!this.isSign(',')) return first;
    const items = [first];
    while (this.skip(',') !== undefined && this.peek().kind !== 'end' && !this.isSign(')')) {
      items.push(this.expression(hasChoice));
    }
    return { kind: 'list', items };
  }

  /** @param hasChoice false where an `if` is not part of the expression: in `for x in list if test` */
  expression(hasChoice = true): Node {
    let node = this.#or();
    while (hasChoice && this.skip('if') !== undefined) {
      const test = this.#or();
      const otherwise = this.skip('else') === undefined ? undefined : this.expression();
      node = { kind: 'choice', test, value: node, otherwise };
    }
    return node;
  }

  #or(): Node {
    let left = this.#and();
    while (this.skip('or') !== undefined) left = { kind: 'binary', sign: 'or', left, right: this.#and() };
    return left;
  }

  #and(): Node {
    let left = this.#not();
    while (this.skip('and') !== undefined) left = { kind: 'binary', sign: 'and', left, right: this.#not() };
    return left;
  }

  #not(): Node {
    return this.skip('not') === undefined ? this.#compare() : { kind: 'sign', sign: 'not', of: this.#not() };
  }

  #compare(): Node {
    const first = this.#binary(0);
    const rest: Comparison[] = [];
    for (;;) {
      const sign = this.skip('==', '!=', '<', '<=', '>', '>=', 'in') ?? this.#notIn();
      if (sign === undefined) return rest.length === 0 ? first : { kind: 'compare', first, rest };
      rest.push({ sign, right: this.#binary(0) });
    }
  }

  #notIn(): string | undefined {
    if (this.peek().text !== 'not' || this.peek(1).text !== 'in') return undefined;
    this.next();
    this.next();
    return 'not in';
  }

  #binary(level: number): Node {
    const signs = LEVELS[level];
    if (signs === undefined) return this.#signed();
    let left = this.#binary(level + 1);
    for (;;) {
      const sign = this.skip(...signs);
      if (sign === undefined) return left;
      left = { kind: 'binary', sign, left, right: this.#binary(level + 1) };
    }
  }

  #signed(hasFilters = true): Node {
    const sign = this.isSign('-', '+') ? this.next().text : undefined;
    const node: Node =
      sign === undefined
        ? this.#primary()
        : { kind: 'sign', sign: sign === '-' ? '-' : '+', of: this.#signed(false) };
    const whole = this.#postfix(node);
    return hasFilters ? this.filtered(whole) : whole;
  }

  #primary(): Node {
    if (this.isSign('(')) return this.#parentheses();
    if (this.skip('[') !== undefined) {
      return { kind: 'list', items: this.until(']', () => this.expression()) };
    }
    if (this.skip('{') !== undefined) return { kind: 'map', entries: this.until('}', () => this.#entry()) };
    const { kind } = this.peek();
    if (kind === 'sign' || kind === 'end') throw this.unexpected('a value');
    const { text } = this.next();
    if (kind === 'number') {
      const isFloat = /^\d+(?:\.|e)/i.test(text);
      return { kind: 'literal', value: isFloat ? toFloat(Number(text)) : Number(text) };
    }
    if (kind === 'string') {
      let value = text;
      // Adjacent strings are one.
      while (this.peek().kind === 'string') value += this.next().text;
      return { kind: 'literal', value };
    }
    const value = Object.hasOwn(CONSTANTS, text) ? CONSTANTS[text] : undefined;
    return value === undefined ? { kind: 'name', name: text } : { kind: 'literal', value };
  }

  #parentheses(): Node {
    this.expect('(');
    if (this.skip(')') !== undefined) return { kind: 'list', items: [] };
    const node = this.list();
    this.expect(')');
    return node;
  }

  #entry(): readonly [Node, Node] {
    const key = this.expression();
    this.expect(':');
    return [key, this.expression()];
  }

  #postfix(start: Node): Node {
    let node = start;
    for (;;) {
      if (this.skip('.') !== undefined) {
        const { kind } = this.peek();
        if (kind !== 'name' && kind !== 'number') throw this.unexpected('a name or a number');
        const { text } = this.next();
        const value = kind === 'number' ? Number(text) : text;
        node = { kind: 'member', of: node, key: { kind: 'literal', value }, dotted: kind === 'name' };
      } else if (this.skip('[') !== undefined) node = this.#subscript(node);
      else if (this.isSign('(')) node = { kind: 'call', of: node, args: this.#args() };
      else return node;
    }
  }

  #subscript(of: Node): Node {
    const bound = () => (this.isSign(':', ']') ? undefined : this.expression());
    const bounds = [bound()];
    while (this.skip(':') !== undefined) bounds.push(bound());
    const [key] = bounds;
    if (key === undefined && bounds.length === 1) throw this.unexpected('an index');
    this.expect(']');
    if (key === undefined || bounds.length > 1) return { kind: 'slice', of, bounds };
    return { kind: 'member', of, key, dotted: false };
  }

  /** One filter, without the bar before it. */
  filter(of: Node): Node {
    const name = this.#dottedName();
    return { kind: 'filter', of, name, args: this.isSign('(') ? this.#args() : NO_ARGS };
  }

  /** The value with the filters and tests that follow. */
  filtered(start: Node): Node {
    let node = start;
    for (;;) {
      if (this.skip('|') !== undefined) node = this.filter(node);
      else if (this.skip('is') !== undefined) {
        const isNegated = this.skip('not') !== undefined;
        const name = this.#dottedName();
        node = { kind: 'test', of: node, name, args: this.#testArgs(), isNegated };
      } else return node;
    }
  }

  /** `is version('2', '>=')`, or one argument without parentheses: `is divisibleby 3`. */
  #testArgs(): Args {
    if (this.isSign('(')) return this.#args();
    const { kind, text } = this.peek();
    const isOperator = ['else', 'or', 'and', 'is', 'if', 'in', 'not'].includes(text);
    const isValue =
      kind === 'name' ? !isOperator : kind !== 'end' && (kind !== 'sign' || this.isSign('[', '{'));
    return isValue ? { positional: [this.#postfix(this.#primary())], named: [] } : NO_ARGS;
  }

  /** `default` or `ansible.builtin.default`. */
  #dottedName(): string {
    let name = this.name();
    while (this.skip('.') !== undefined) name += `.${this.name()}`;
    return name;
  }

  #args(): Args {
    const named: (readonly [string, Node])[] = [];
    this.expect('(');
    const spread: Record<string, Node> = {};
    const positional = this.until(')', () => {
      const stars = this.skip('*', '**');
      if (stars !== undefined) {
        spread[stars] = this.expression();
        return [];
      }
      if (this.peek().kind !== 'name' || this.peek(1).text !== '=') return [this.expression()];
      const name = this.name();
      this.expect('=');
      named.push([name, this.expression()]);
      return [];
    });
    return { positional: positional.flat(), named, spread };
  }
}
