// Finds out what surrounds the end of a piece of POSIX shell code. It follows quotes and expansions, not the grammar.

/** Something that was opened and is not closed yet. `from` is the index of its content. */
export interface Opened {
  readonly kind:
    | 'code'
    | 'backticks'
    | 'single quotes'
    | 'double quotes'
    | "$'…'"
    | 'a parameter expansion'
    | 'arithmetic'
    | 'a comment'
    | 'a here-document';
  readonly from: number;
  /** Of a here-document: its last line. */
  readonly delimiter?: string;
  /** Of a here-document: the shell expands nothing in it. */
  readonly isLiteral?: boolean;
  /** Of a here-document: it was announced with `<<-`. */
  readonly stripsTabs?: boolean;
  /** Of a here-document: the index of its `<<`. */
  readonly announcedAt?: number;
  /** Open parentheses, and `case` without `esac`: their `)` does not end a substitution. */
  nested?: string[];
}

/** Before a digit, `<<` is a shift in bash's `(( ))`. */
const HERE = /<<-?[ \t]*(?!\d)((?:'[^']*'|"[^"]*"|\\.|[^\s;&|<>()'"\\])+)/y;
/** Both are keywords only at the start of a command. The `in` may come behind the end of the code. */
const CASE = /(?<=(?:^|[;&|(){!\n]|\b(?:then|do|else|if|elif|while|until|in))\s*)(?:case(?=\s)|esac\b)/y;
const PLAIN = /[\w=/.-]+/y;
/** Characters that open and close nothing are read in one step. The mark of a value (NUL) is always a separate step. */
const ORDINARY: Partial<Record<Opened['kind'], RegExp>> = {
  code: /(?:(?!case|esac)[^\n<#()'"\\$`\0])+/y,
  'single quotes': /[^'\0]+/y,
  'double quotes': /[^"\\$`\0]+/y,
  'a comment': /[^\n\0]+/y,
};
/** Code that leaves nothing open: ordinary characters, `$name`, and complete quotes without other expansions. */
const BALANCED = /(?:(?!case|esac)[^<#()'"\\$`]|\$\w|'[^']*'|"(?:[^"\\$`]|\$\w)*")+/y;
const START = /\$\(\(?|\$\{|`/y;
const STARTS = new Map<string, Opened['kind']>([
  ['$((', 'arithmetic'],
  ['$(', 'code'],
  ['${', 'a parameter expansion'],
  ['`', 'backticks'],
]);

/** A hole is examined several times in a row. */
let last = { code: '', opened: [] as readonly Opened[] };

/** What is open at the end of the code, the innermost last. Empty outside of all quotes and substitutions. */
export function openedAt(code: string): readonly Opened[] {
  if (code === last.code) return last.opened;
  const reader = new Reader(code);
  reader.readAll();
  last = { code, opened: reader.stack.slice(1) };
  return last.opened;
}

/** A piece of code, and the quotes or expansions that contain it. */
interface Step {
  readonly text: string;
  readonly depth: number;
  readonly outermost: Opened['kind'] | undefined;
  /** Whether it opens or closes the innermost one. */
  readonly isDelimiter: boolean;
}

/** All of the code, in pieces. */
export function stepsOf(code: string): readonly Step[] {
  const reader = new Reader(code);
  const { stack } = reader;
  const steps: Step[] = [];
  for (let at = 0; at < code.length;) {
    const [from, size, outer] = [at, stack.length, stack[1]];
    at = reader.read(at);
    steps.push({
      text: code.slice(from, at),
      depth: Math.max(size, stack.length) - 1,
      outermost: (outer ?? stack[1])?.kind,
      isDelimiter: size !== stack.length,
    });
  }
  return steps;
}

/** Where the code of each outermost `$(…)` or pair of backticks begins and ends. Here-documents are left out. */
export function substitutionsOf(code: string): readonly (readonly [start: number, end: number])[] {
  const reader = new Reader(code);
  const outermost = (): Opened | undefined =>
    reader.stack.find(({ kind }, depth) => depth > 0 && (kind === 'code' || kind === 'backticks'));
  const found: [number, number][] = [];
  for (let at = 0; at < code.length;) {
    const open = outermost();
    at = reader.read(at);
    if (open && open !== outermost()) found.push([open.from, at - 1]);
  }
  return found;
}

/** The here-document whose `<<` is at this index, and the end of its text. */
export function documentAt(code: string, index: number): (Opened & { readonly end: number }) | undefined {
  const reader = new Reader(`${code}\n`);
  for (let at = 0; at < code.length;) {
    const [end, top] = [at, reader.stack.at(-1)];
    at = reader.read(at);
    if (top?.announcedAt === index && !reader.stack.includes(top)) return { ...top, end };
  }
  return undefined;
}

/** Whether this is an expansion that takes a pattern, as `#` and `%` do. */
export function isPattern({ kind, from }: Opened, code: string): boolean {
  return kind === 'a parameter expansion' && /^(?:\w+|[@*])[#%]/.test(code.slice(from));
}

class Reader {
  readonly stack: Opened[] = [{ kind: 'code', from: 0 }];
  /** Here-documents that begin with the next line. */
  readonly #announced: Omit<Opened, 'from'>[] = [];
  readonly #code: string;

  constructor(code: string) {
    this.#code = code;
  }

  /** Reads to the end. It skips balanced code, unless a line break in it would begin a here-document. */
  readAll(): void {
    for (let at = 0; at < this.#code.length;) {
      BALANCED.lastIndex = at;
      const canSkip = this.stack.at(-1)?.kind === 'code' && this.#announced.length === 0;
      at = canSkip && BALANCED.test(this.#code) ? BALANCED.lastIndex : this.read(at);
    }
  }

  /** Reads what begins at this index, and returns the index behind it. */
  read(at: number): number {
    const top = this.stack.at(-1) ?? { kind: 'code', from: 0 };
    const ordinary = ORDINARY[top.kind];
    if (ordinary) {
      ordinary.lastIndex = at;
      if (ordinary.test(this.#code)) return ordinary.lastIndex;
    }
    const char = this.#code[at];
    switch (top.kind) {
      case 'single quotes':
        return char === "'" ? this.#close(at + 1) : at + 1;
      case "$'…'":
        return char === "'" ? this.#close(at + 1) : at + (char === '\\' ? 2 : 1);
      case 'a comment':
        return char === '\n' ? this.#close(at) : at + 1;
      case 'double quotes':
        return char === '"' ? this.#close(at + 1) : this.#expansion(at);
      case 'a here-document':
        return this.#endOfDocument(top, at) ?? (top.isLiteral ? at + 1 : this.#expansion(at));
      case 'a parameter expansion':
        if (char === '}') return this.#close(at + 1);
        return char === "'" && this.#isInText() ? at + 1 : this.#word(at);
      case 'arithmetic':
        return char === '(' || char === ')' ? this.#parenthesis(top, at, 2) : this.#expansion(at);
      case 'backticks':
        return char === '`' ? this.#close(at + 1) : at + (char === '\\' ? 2 : 1);
      default:
        return this.#command(top, at);
    }
  }

  /** Whether the open expansions are in a text in which a single quote is an ordinary character. */
  #isInText(): boolean {
    const outer = this.stack.findLast(
      (each) => each.kind !== 'a parameter expansion' || isPattern(each, this.#code),
    );
    return outer?.kind === 'double quotes' || outer?.kind === 'a here-document';
  }

  #command(top: Opened, at: number): number {
    const code = this.#code;
    if (code[at] === '\n') return this.#nextDocument(at + 1);
    if (code.startsWith('<<<', at)) return at + 3;
    const [announcement, word] = (code[at] === '<' && this.#match(HERE, at)) || [];
    if (announcement !== undefined && word !== undefined) {
      const delimiter = word.replace(/['"\\]/g, '');
      const [isLiteral, stripsTabs] = [delimiter !== word, announcement.startsWith('<<-')];
      this.#announced.push({
        kind: 'a here-document',
        delimiter,
        isLiteral,
        stripsTabs,
        announcedAt: at,
      });
      return at + announcement.length;
    }
    if (at === top.from || /[\s;&|()]/.test(code[at - 1] ?? '')) {
      if (code[at] === '#') return this.#open('a comment', at + 1);
      const keyword = /[ce]/.test(code[at] ?? '') && this.#match(CASE, at)?.[0];
      if (keyword === 'case') top.nested = [...(top.nested ?? []), keyword];
      if (keyword === 'esac' && top.nested?.at(-1) === 'case') top.nested.pop();
    }
    return code[at] === '(' || code[at] === ')' ? this.#parenthesis(top, at, 1) : this.#word(at);
  }

  /** @param closers how many of them end `top` */
  #parenthesis(top: Opened, at: number, closers: number): number {
    const char = this.#code[at];
    if (char === '(') top.nested = [...(top.nested ?? []), char];
    else if (top.nested?.at(-1) === '(') top.nested.pop();
    else if (!top.nested?.length && this.stack.length > 1) return this.#close(at + closers);
    return at + 1;
  }

  #word(at: number): number {
    if (this.#code.startsWith("$'", at) && !this.#isInText()) return this.#open("$'…'", at + 2);
    if (this.#code[at] === "'") return this.#open('single quotes', at + 1);
    return this.#code[at] === '"' ? this.#open('double quotes', at + 1) : this.#expansion(at);
  }

  #expansion(at: number): number {
    const code = this.#code;
    PLAIN.lastIndex = START.lastIndex = at;
    if (PLAIN.test(code)) return PLAIN.lastIndex;
    if (code[at] === '\\' || code.startsWith('$$', at)) return at + 2;
    const start = START.exec(code)?.[0] ?? '';
    const kind = STARTS.get(start);
    return kind ? this.#open(kind, at + start.length) : at + 1;
  }

  #endOfDocument({ delimiter, stripsTabs }: Opened, at: number): number | undefined {
    const end = this.#code[at - 1] === '\n' ? this.#code.indexOf('\n', at) : -1;
    if (end < 0 || this.#code.slice(at, end).replace(stripsTabs ? /^\t+/ : /^/, '') !== delimiter)
      return undefined;
    return this.#nextDocument(this.#close(end + 1));
  }

  #nextDocument(from: number): number {
    const next = this.#announced.shift();
    if (next) this.stack.push({ ...next, from });
    return from;
  }

  #match(pattern: RegExp, at: number): RegExpExecArray | null {
    pattern.lastIndex = at;
    return pattern.exec(this.#code);
  }

  #open(kind: Opened['kind'], from: number): number {
    this.stack.push({ kind, from });
    return from;
  }

  #close(next: number): number {
    this.stack.pop();
    return next;
  }
}
