// Finds the pipelines of a POSIX shell script, also in compound commands and substitutions.
import { commandsOf, masked } from './commands.ts';
import { substitutionsOf } from './place.ts';
import { innermostCommand, launchedScripts } from './reader.ts';

/** A command of a pipeline, by its indexes in the script. */
export interface PipelinePart {
  readonly start: number;
  readonly end: number;
  /** Its words, without wrappers such as `sudo`. Empty for a compound command. */
  readonly words: readonly string[];
  /** Its words as they are written, without assignments and redirections. */
  readonly rawWords: readonly string[];
  /** The name of the function, if it is a definition. */
  readonly defines: string | undefined;
}

/**
 * What encloses or follows a pipeline. `tested` stands for `if`, `while`, `until`, `!` and `||`, and `lost` for a substitution
 * whose exit code the shell discards. An `assigned` pipeline is the whole substitution that gives an assignment its exit code.
 */
export type Use = 'tested' | 'lost' | 'assigned' | '&&' | '&' | 'background' | 'function';

/** One command, or several with `|` between them. */
export interface Pipeline {
  readonly parts: readonly PipelinePart[];
  readonly uses: Set<Use>;
}

interface Token {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

const TOKEN = /&&|\|\||;;|\|&|&>|\(\((?=[^()]*\)\))|\d*(?:<<<|<<-?|[<>][&|>]?)|[;&|()\n]|[^ \t\n;&|()<>]+/g;
const OPERATOR = /^(?:[;&|()\n]|$)/;
const REDIRECTION = /^\d*[<>]/;
const END_OF_LIST = /^(?:then|elif|else|fi|do|done|esac|[})]|;;|)$/;

/** The pipelines of a script, inner ones first. Undefined if the script has a syntax error, or syntax that POSIX lacks. */
export function pipelinesOf(code: string): readonly Pipeline[] | undefined {
  const found: Pipeline[] = [];
  try {
    new Parser(code, 0, found).script();
    return found;
  } catch (thrown) {
    if (thrown instanceof SyntaxError) return undefined;
    throw thrown;
  }
}

/** Whether a script in any dialect has a `|` outside of quotes. */
export function hasPipe(code: string): boolean {
  return (
    commandsOf(code).some(({ pipe }) => pipe !== undefined) ||
    substitutionsOf(code).some((range) => hasPipe(code.slice(...range)))
  );
}

/** Whether a script has `&>` outside of quotes, which only some shells read as a redirection. */
export function hasBashRedirection(code: string): boolean {
  return (
    masked(code).includes('&>') ||
    substitutionsOf(code).some((range) => hasBashRedirection(code.slice(...range)))
  );
}

/** Whether the exit code of a script is that of its only command. */
export function isSingleCommand(code: string): boolean {
  const [only, ...others] = commandsOf(code);
  if (only === undefined || others.length > 0 || canHideFailure(code)) return false;
  return launchedScripts(only.words).every(isSingleCommand);
}

/** Whether a script has a pipe, a substitution or a negation, which can each turn a failure into success. */
export function canHideFailure(code: string): boolean {
  const commands = commandsOf(code);
  return (
    substitutionsOf(code).length > 0 ||
    commands.some(({ pipe, assignments }) => pipe !== undefined || assignments.includes('!')) ||
    commands.some(({ words }) => launchedScripts(words).some(canHideFailure))
  );
}

class Parser {
  readonly #code: string;
  readonly #offset: number;
  readonly #found: Pipeline[];
  /** The remaining tokens and substitutions, the next one last. */
  readonly #tokens: Token[];
  readonly #substitutions: (readonly [start: number, end: number])[];
  /** The index behind the last token that was taken. */
  #end = 0;
  /** The start of the substitution that gives the current command its exit code. */
  #decisive: number | undefined;

  /** @param offset the index of this code in the whole script */
  constructor(code: string, offset: number, found: Pipeline[]) {
    this.#code = code;
    this.#offset = offset;
    this.#found = found;
    this.#tokens = [...`${masked(code)}\n`.matchAll(TOKEN)]
      .map(({ 0: text, index }) => ({ text, start: index, end: index + text.length }))
      .reverse();
    this.#substitutions = substitutionsOf(code).toReversed();
  }

  script(): void {
    this.#list();
    if (this.#next !== '') throw new SyntaxError(this.#next);
  }

  get #next(): string {
    return this.#tokens.at(-1)?.text ?? '';
  }

  /** Takes the next token, and parses the substitutions in it. */
  #take(expected = this.#next): void {
    const token = this.#tokens.pop();
    if (token?.text !== expected) throw new SyntaxError(expected);
    this.#end = token.end;
    while ((this.#substitutions.at(-1)?.[0] ?? Infinity) < token.end) {
      const [start = 0, end] = this.#substitutions.pop() ?? [];
      const from = this.#found.length;
      new Parser(this.#code.slice(start, end), this.#offset + start, this.#found).script();
      if (start !== this.#decisive) this.#mark(from, 'lost');
      else if (this.#found.length === from + 1) this.#mark(from, 'assigned');
    }
  }

  #accept(...texts: readonly string[]): boolean {
    const isNext = texts.includes(this.#next);
    if (isNext) this.#take();
    return isNext;
  }

  #skipLines(): void {
    while (this.#accept('\n'));
  }

  /** Marks the pipelines from this index on. Nothing can test a code that is lost. */
  #mark(from: number, use: Use): void {
    for (const { uses } of this.#found.slice(from)) if (use !== 'tested' || !uses.has('lost')) uses.add(use);
  }

  #list(): void {
    this.#skipLines();
    while (!END_OF_LIST.test(this.#next)) {
      const from = this.#found.length;
      this.#andOr();
      if (this.#next === '&') this.#mark(from, 'background');
      if (!this.#accept(';', '&', '\n')) return;
      this.#skipLines();
    }
  }

  #condition(): void {
    const from = this.#found.length;
    this.#list();
    this.#mark(from, 'tested');
  }

  #andOr(): void {
    const from = this.#found.length;
    this.#pipeline();
    while (this.#next === '&&' || this.#next === '||') {
      this.#mark(from, this.#next === '&&' ? '&&' : 'tested');
      this.#take();
      this.#skipLines();
      this.#pipeline();
    }
  }

  #pipeline(): void {
    const from = this.#found.length;
    const isNegated = this.#accept('!');
    const parts = [this.#part()];
    while (this.#accept('|')) {
      this.#skipLines();
      parts.push(this.#part());
    }
    this.#found.push({ parts, uses: new Set(this.#next === '&' ? ['&'] : []) });
    if (isNegated) this.#mark(from, 'tested');
  }

  #part(): PipelinePart {
    const start = this.#tokens.at(-1)?.start ?? 0;
    const isCompound = this.#compound();
    if (!isCompound && OPERATOR.test(this.#next)) throw new SyntaxError(this.#next);
    if (!isCompound) this.#decisive = this.#lastAssigned();
    while (isCompound ? REDIRECTION.test(this.#next) : !OPERATOR.test(this.#next)) {
      if (REDIRECTION.test(this.#next)) this.#take();
      this.#take();
    }
    const defines = !isCompound && this.#next === '(' ? this.#code.slice(start, this.#end) : undefined;
    if (defines !== undefined) {
      const from = this.#found.length;
      this.#take();
      this.#take(')');
      this.#skipLines();
      this.#part();
      this.#mark(from, 'function');
    }
    const text = this.#code.slice(start, this.#end);
    return {
      start: this.#offset + start,
      end: this.#offset + this.#end,
      defines,
      get rawWords(): readonly string[] {
        return isCompound || defines ? [] : (commandsOf(text)[0]?.rawWords ?? []);
      },
      get words(): readonly string[] {
        return isCompound ? [] : innermostCommand(commandsOf(text)[0]?.words ?? []);
      },
    };
  }

  /** The start of the last substitution in the next command, if that only assigns variables. */
  #lastAssigned(): number | undefined {
    const ahead = this.#tokens.slice(this.#tokens.findLastIndex(({ text }) => OPERATOR.test(text)) + 1);
    const words = ahead.filter(
      ({ text }, at) => !REDIRECTION.test(text) && !REDIRECTION.test(ahead[at + 1]?.text ?? ''),
    );
    if (!words.every(({ text }) => /^\w+=/.test(text))) return undefined;
    return this.#substitutions.find(([start]) => start < (words[0]?.end ?? 0))?.[0];
  }

  /** Takes a compound command, if one is next. */
  #compound(): boolean {
    if (this.#accept('(')) this.#body(')');
    else if (this.#accept('{')) this.#body('}');
    else if (this.#accept('if')) this.#branches();
    else if (this.#accept('case')) this.#cases();
    else if (this.#accept('while', 'until')) {
      this.#condition();
      this.#take('do');
      this.#body('done');
    } else if (this.#accept('for')) {
      this.#take();
      this.#skipLines();
      if (this.#accept('in')) while (!OPERATOR.test(this.#next)) this.#take();
      while (this.#accept(';', '\n'));
      this.#take('do');
      this.#body('done');
    } else if (this.#accept('[[')) while (!this.#accept(']]')) this.#take();
    else return false;
    return true;
  }

  #body(end: string): void {
    this.#list();
    this.#take(end);
  }

  #branches(): void {
    do {
      this.#condition();
      this.#take('then');
      this.#list();
    } while (this.#accept('elif'));
    this.#accept('else');
    this.#body('fi');
  }

  #cases(): void {
    this.#take();
    this.#skipLines();
    this.#take('in');
    this.#skipLines();
    while (!this.#accept('esac')) {
      while (!this.#accept(')')) this.#take();
      this.#list();
      if (this.#next !== 'esac') this.#take(';;');
      this.#skipLines();
    }
  }
}
