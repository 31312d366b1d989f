import { type Hole, keptApart, type Quoting, quotingAt } from './quoting.ts';

/** The places of a template's values. What its literals show is found once for all hosts. */
export class Holes {
  static readonly #known = new WeakMap<readonly string[], Holes>();
  readonly #literals: readonly string[];
  readonly #quotings: Quoting[] = [];
  /** Whether a plain value may merge with the code around a hole. */
  readonly canMerge: boolean;

  private constructor(literals: readonly string[]) {
    this.#literals = literals;
    this.canMerge = /\$\w+\0|\0>|<<.*\0/s.test(literals.join('\0'));
  }

  static of(literals: readonly string[]): Holes {
    const known = Holes.#known.get(literals) ?? new Holes(literals);
    Holes.#known.set(literals, known);
    return known;
  }

  /** The quoting that the literals alone allow. */
  quoting(at: number): Quoting {
    this.#quotings[at] ??= quotingAt(this.#hole(at));
    return this.#quotings[at];
  }

  plain(at: number, text: string): string {
    const [before = '', after = ''] = this.#literals.slice(at);
    const isName = /\$\w+$/.test(before) && /^\w/.test(text);
    const isDescriptor = /^\d+$/.test(text) && /^>(?!&)/.test(after);
    const isLine = /(?:^|\n)\t*\w*$/.test(before) && /^\w*(?:\n|$)/.test(after) && /^\w+$/.test(text);
    return isName || isDescriptor || (isLine && this.#literals.join().includes('<<'))
      ? keptApart(text, this.#hole(at))
      : text;
  }

  /** @param values all of the template's; the names of programs and files among them show who reads a text */
  quoted(at: number, text: string, values: readonly unknown[], isInScript: boolean): string {
    try {
      return this.quoting(at)(text);
    } catch (refusal) {
      try {
        return quotingAt({ ...this.#hole(at, values), isFilled: true, isInScript })(text);
      } catch {
        // The first message has none of the values.
        throw refusal;
      }
    }
  }

  #hole(at: number, values: readonly unknown[] = []): Hole {
    const parts: string[] = [];
    for (const [index, text] of this.#literals.entries()) {
      const value = values[index];
      parts.push(text, (typeof value === 'string' && value.replaceAll(/[^\w./-]/g, '_')) || '_');
    }
    return { before: parts.slice(0, 2 * at + 1).join(''), after: parts.slice(2 * at + 2, -1).join('') };
  }
}
