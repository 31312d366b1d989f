import { type Command, commandsOf, isAtCommandStart, MARK } from './commands.ts';
import { type Hazard, hazardAt, isProcessArgument } from './hazards.ts';
import { openedAt } from './place.ts';
import { PROGRAMS, programName } from './programs.ts';
import { asWord, type Hole, isEmbedded, keptApart, type Quoting, quotingAt, Unquotable } from './quoting.ts';

const KNOWN_WORDS = new Set([...PROGRAMS.keys()].flatMap((name) => name.split(' ')));
/** Limits the cache of a template whose values keep changing its commands. */
const MAX_VARIANTS = 64;

/** What matters of a value for parsing its command: an option, an assignment, a script file or a listed program. Anything else is `_`. */
export function outlineOfWord(value: string): string {
  if (value.startsWith('-')) return /^-[\w-]*(?:$|=)/.exec(value)?.[0] ?? '--_=';
  if (/^\w+=/.test(value)) return '_=';
  if (/\.(?:ba)?sh$/.test(value)) return '_.sh';
  const name = programName(value);
  if (!KNOWN_WORDS.has(name)) return '_';
  // After an unlisted command, a path such as /etc/ssh is not a program.
  return /^[^/]+$|bin\/[^/]+$/.test(value) ? name : `_/${name}`;
}

/** For each value of a template, what stands for it during parsing. See {@link outlineOfWord}. */
type Outlines = () => readonly string[];

/** The results of parsing for one hole. */
interface Parsed {
  readonly hole: Hole;
  quoting?: Quoting;
  plain?: Quoting;
  isNested?: boolean;
  hazard?: Hazard;
  isProcessArgument?: boolean;
}

/** The places of a template's values. Each is parsed once, and again only if other values change the options or programs. */
export class Holes {
  readonly literals: readonly string[];
  /** For each hole, whether it belongs to a script that was inserted into a here-document. */
  readonly #isInScript: readonly boolean[];
  readonly #fixed: (Parsed | false)[] = [];
  readonly #variants = new Map<string, Parsed[]>();
  readonly #inlined: WeakMap<Holes, Holes>[] = [];
  #commands: readonly Command[] | undefined;
  /** For each hole, whether a plain value may merge with the code around it. */
  readonly canMerge: readonly boolean[];

  constructor(literals: readonly string[], isInScript: readonly boolean[] = literals.map(() => false)) {
    this.literals = literals;
    this.#isInScript = isInScript;
    const hasDocument = literals.some((text) => text.includes('<<'));
    this.canMerge = literals.map((before, at) => {
      const after = literals[at + 1] ?? '';
      const isLine = hasDocument && /(?:^|\n)\t*\w*$/.test(before) && /^\w*(?:\n|$)/.test(after);
      return isLine || /\$\w+$/.test(before) || /^>(?!&)/.test(after);
    });
  }

  /** The holes of this template with another template in place of one hole. */
  inlined(at: number, inner: Holes): Holes {
    this.#inlined[at] ??= new WeakMap();
    const known = this.#inlined[at].get(inner);
    if (known) return known;
    const { literals } = this;
    const last = inner.literals.length - 1;
    const joined = inner.literals.map(
      (text, i) => (i === 0 ? literals[at] : '') + text + (i === last ? literals[at + 1] : ''),
    );
    const isInDocument = openedAt(literals.slice(0, at + 1).join('_')).at(-1)?.kind === 'a here-document';
    const flags = joined.slice(1).map(() => isInDocument);
    const holes = new Holes(
      literals.toSpliced(at, 2, ...joined),
      this.#isInScript.toSpliced(at, 1, ...flags),
    );
    this.#inlined[at].set(inner, holes);
    return holes;
  }

  /** Whether the values of a script in this hole need other quotes than in the script alone. */
  isNested(at: number, outlines: Outlines): boolean {
    const parsed = this.#parsed(at, outlines);
    parsed.isNested ??= quotingAt(parsed.hole) !== asWord || isEmbedded(parsed.hole);
    return parsed.isNested;
  }

  /** Finds the warnings for the values of this hole. */
  hazard(at: number, outlines: Outlines): Hazard {
    const parsed = this.#parsed(at, outlines);
    parsed.hazard ??= hazardAt(parsed.hole);
    return parsed.hazard;
  }

  /** Whether `ps` shows the value of this hole. */
  isProcessArgument(at: number, outlines: Outlines): boolean {
    const parsed = this.#parsed(at, outlines);
    parsed.isProcessArgument ??= isProcessArgument(parsed.hole);
    return parsed.isProcessArgument;
  }

  write(at: number, text: string, outlines: Outlines, how: 'plain' | 'quoting'): string {
    const parsed = this.#parsed(at, outlines);
    parsed[how] ??= (how === 'plain' ? keptApart : quotingAt)(parsed.hole);
    try {
      return parsed[how](text);
    } catch (thrown) {
      if (!(thrown instanceof Unquotable)) throw thrown;
      // The message must not show any value.
      const before = JSON.stringify(
        this.literals
          .slice(0, at + 1)
          .join('_')
          .slice(-30),
      );
      throw new Error(`a value of sh can't be quoted in ${thrown.place}, after ${before}: ${thrown.message}`);
    }
  }

  #parsed(at: number, all: Outlines): Parsed {
    this.#fixed[at] ??= this.#isFixed(at) && { hole: this.#hole(at, []) };
    if (this.#fixed[at]) return this.#fixed[at];
    const outlines = all();
    const key = outlines.join('\0');
    if (this.#variants.size > MAX_VARIANTS) this.#variants.clear();
    const variant = this.#variants.getOrInsert(key, []);
    variant[at] ??= { hole: this.#hole(at, outlines) };
    return variant[at];
  }

  /** Whether no other value can matter: the hole is outside of quotes, and begins a command or has the only value of its pipeline. */
  #isFixed(at: number): boolean {
    const before = this.literals.slice(0, at + 1).join(MARK);
    if (openedAt(before).length > 0) return false;
    if (isAtCommandStart(before)) return true;
    this.#commands ??= commandsOf(this.literals.join(MARK));
    const command = this.#commands.find(({ end }) => end > before.length);
    if (command === undefined || command.pipe || command.hereString) return false;
    return command.words.join().split(MARK).length <= 2;
  }

  #hole(at: number, outlines: readonly string[]): Hole {
    const parts = this.literals.flatMap((text, i) => [text, outlines[i] ?? '_']);
    return {
      before: parts.slice(0, 2 * at + 1).join(''),
      after: parts.slice(2 * at + 2, -1).join(''),
      isInScript: this.#isInScript[at],
    };
  }
}
