import { canMerge, type Hole, keptApart, type Quoting, quotingAt } from './quoting.ts';

/** The places of a template's values. What its literals show is found once for all hosts. */
export class Holes {
  static readonly #known = new WeakMap<readonly string[], Holes>();
  readonly #literals: readonly string[];
  readonly #quotings: Quoting[] = [];
  /** By index, the holes in which a plain value may merge with the code. */
  readonly #merging: readonly (Hole | undefined)[] | undefined;

  private constructor(literals: readonly string[]) {
    this.#literals = literals;
    if (/\$\w+\0|\0>|<<.*\0/s.test(literals.join('\0')))
      this.#merging = literals
        .map((_, at) => this.#hole(at))
        .map((hole) => (canMerge(hole) ? hole : undefined));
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
    const hole = this.#merging?.[at];
    return hole ? keptApart(text, hole) : text;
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
    const name = (value: unknown) => (typeof value === 'string' && value.replaceAll(/[^\w./-]/g, '_')) || '_';
    const code = (from: number, to?: number) =>
      this.#literals
        .slice(from, to)
        .reduce((all, text, i) => (i === 0 ? text : all + name(values[from + i - 1]) + text), '');
    return { before: code(0, at + 1), after: code(at + 1) };
  }
}
