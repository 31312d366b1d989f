import { inspect } from 'node:util';
import { brandClass } from './brand.ts';
import { type Traced, traceCaller } from './caller.ts';
import { currentScope } from './run-scope.ts';
import { MASK, recordConversion } from './secrets/conversions.ts';
import { restoredSecret } from './secrets/decrypted-secret.ts';
import { hasUntypedValue } from './secrets/plain-values.ts';
import { Secret } from './secrets/secret.ts';
import { withoutWaiting } from './secrets/slow-secrets.ts';
import { collectingUnsetReads } from './secrets/unset-reads.ts';
import { Holes, outlineOfWord } from './shell/holes.ts';
import { asWord, isPlain, type Quoting } from './shell/quoting.ts';
import { checkSecretArgument, checkTemplate, noteTemplate } from './shell/warnings.ts';
import { escapeQuotes } from './text/escape-quotes.ts';
import { UnsetValue } from './unset-value.ts';
import { isBundled, isCalledByUser } from './user-caller.ts';

/** What `${…}` in {@link sh} accepts: values, which are quoted, and Scripts, which are inserted unchanged. */
export type Interpolated = string | number | Secret | Script | readonly (string | number | Secret)[];

/** Code that is shown as `***`: a secret, quoted once or several times. */
interface Hidden {
  readonly code: string;
  readonly of: Secret;
}

type ScriptPart = string | Hidden;

/** What a script was made of: the values stand between the literals. A quoted script has no literals. */
interface Source {
  readonly literals: readonly string[];
  readonly values: readonly Interpolated[];
  /** For a template: its stack names the file in which it stands. */
  readonly place?: Traced;
}

/** The parts of a script, for a script of another copy of the library that it is put into. */
const parts: unique symbol = Symbol.for('ts-play.script.parts');

/**
 * POSIX shell code created by the {@link sh} template tag, which quotes every interpolated value. As text it shows its
 * secrets as `***`; {@link Script.reveal} is only for the host's stdin. A script of another copy of the library is an
 * instance, too.
 */
export class Script {
  readonly #parts: readonly ScriptPart[];
  readonly #source: Source | undefined;
  /** Whether a value needs quotes: inside the quotes of another script, it needs different ones. */
  readonly #hasQuotes: boolean;
  #code = '';
  /** The run whose secrets `#code` has. */
  #scope: object | undefined;

  private constructor(parts: readonly ScriptPart[], source?: Source, hasQuotes = false) {
    this.#parts = parts.length === 1 && typeof parts[0] === 'string' ? parts : merged(parts);
    this.#source = source;
    this.#hasQuotes = hasQuotes;
  }

  /** @internal Use the {@link sh} tag. `values` and `holes` differ from the source after inner scripts were written out. */
  static fromTemplate(
    source: Source,
    values = source.values,
    holes = parsed.get(source.literals) ?? holesOf(source.literals),
  ): Script {
    const { literals } = holes;
    let known: readonly string[] | undefined;
    const outlines = () => (known ??= values.map(outlineOf));
    const all: ScriptPart[] = [];
    let hasQuotes = false;
    for (let i = 0; i < literals.length; i += 1) {
      all.push(literals[i] ?? '');
      if (i >= values.length) break;
      const value = values[i];
      if (typeof value === 'string' && !holes.canMerge[i] && isPlain(value)) {
        all.push(value);
        continue;
      }
      const isObject = typeof value === 'object';
      // The most common value: code of this copy of the library that needs no other quotes.
      if (
        isObject &&
        value !== null &&
        #source in value &&
        !value.#hasQuotes &&
        value.#source?.literals.length !== 0
      ) {
        all.push(...value.#parts);
        continue;
      }
      const isScript = isObject && value instanceof Script;
      const isCode = isScript && #source in value && value.#source?.literals.length !== 0;
      const secrets = isObject && !isCode ? secretsOf(value) : [];
      if (secrets.length > 0)
        checkSecretArgument(source, secrets, () => holes.isProcessArgument(i, outlines));
      if (isScript) {
        const inner = Script.#toQuoteAgain(value);
        if (inner && holes.isNested(i, outlines)) {
          const inlined = holes.inlined(i, holesOf(inner.literals));
          return Script.fromTemplate(source, values.toSpliced(i, 1, ...inner.values), inlined);
        }
        hasQuotes ||= inner !== undefined;
        all.push(...value[parts]);
        continue;
      }
      const quoting = (text: string) => {
        if (isPlain(text)) return holes.canMerge[i] ? holes.write(i, text, outlines, 'plain') : text;
        hasQuotes = true;
        const code = holes.write(i, text, outlines, 'quoting');
        checkTemplate(source, () =>
          holes.hazard(i, outlines)(text, !Array.isArray(value) || value[0] === text),
        );
        return code;
      };
      all.push(...quoteValue(value, quoting));
    }
    const joined = merged(all);
    // A secret may need quotes in another run.
    return new Script(joined, source, hasQuotes || joined.length > 1);
  }

  /** Scripts one after the other, each on its own line: `&&` would hide a failure from `set -e`. */
  static lines(scripts: readonly Script[]): Script {
    const all: ScriptPart[] = [];
    let hasQuotes = false;
    for (const [i, script] of scripts.entries()) {
      if (i > 0) all.push('\n');
      all.push(...(#parts in script ? script.#parts : (script as Script)[parts]));
      hasQuotes ||= #parts in script && script.#hasQuotes && script.#source !== undefined;
    }
    const literals = lineBreaks[scripts.length] ?? [...scripts.map((_, i) => (i === 0 ? '' : '\n')), ''];
    lineBreaks[scripts.length] = literals;
    return new Script(all, { literals, values: scripts }, hasQuotes);
  }

  /** @internal A script with further code, in order. The indexes refer to the text of {@link Script.toString}. */
  static withInsertions(script: Script, insertions: readonly (readonly [number, string])[]): Script {
    const all: ScriptPart[] = [];
    const left = insertions.toReversed();
    let offset = 0;
    for (const part of script[parts]) {
      if (typeof part === 'string') {
        let from = 0;
        while ((left.at(-1)?.[0] ?? Infinity) <= offset + part.length) {
          const [index = 0, text = ''] = left.pop() ?? [];
          all.push(part.slice(from, index - offset), text);
          from = index - offset;
        }
        all.push(part.slice(from));
      } else all.push(part);
      offset += (typeof part === 'string' ? part : MASK).length;
    }
    return new Script(all);
  }

  static #toQuoteAgain(script: Script): Source | undefined {
    return #hasQuotes in script && script.#hasQuotes ? script.#source : undefined;
  }

  /** @internal For plans, which tell the user's code from ours. */
  get source(): Source | undefined {
    return this.#source;
  }

  /** @internal Its text and its secrets, in order. */
  get [parts](): readonly ScriptPart[] {
    return this.#parts;
  }

  /** This script as one quoted word, for `eval` or a nested shell. */
  quoted(): Script {
    const inner = this.#parts.map((part) =>
      typeof part === 'string' ? escapeQuotes(part) : hidden(part.of, () => escapeQuotes(part.code)),
    );
    return new Script(["'", ...inner, "'"], { literals: [], values: [this] });
  }

  /** @internal This script with another path in place of one. Neither may need quotes. */
  withPath(from: string, to: string): Script {
    const moved = (code: string) => code.replaceAll(from, to);
    return new Script(
      this.#parts.map((part) =>
        typeof part === 'string' ? moved(part) : hidden(part.of, () => moved(part.code)),
      ),
    );
  }

  /** The code in plain text, secrets included. */
  reveal(): string {
    const text = this.#parts[0];
    if (this.#parts.length === 1 && typeof text === 'string') return text;
    const scope = currentScope();
    if (this.#scope !== scope)
      this.#code = this.#parts.map((part) => (typeof part === 'string' ? part : part.code)).join('');
    this.#scope = scope;
    return this.#code;
  }

  /** The secrets in the code, unquoted. */
  get secrets(): readonly Secret[] {
    return this.#parts.flatMap((part) => (typeof part === 'string' ? [] : [part.of]));
  }

  /** The code, with `***` for its secrets. */
  toString(): string {
    return this.#masked(Script.prototype.toString);
  }

  #masked(called: () => string): string {
    // A script without secrets has one part. In a bundle, the library's own calls would count as the user's.
    if (this.#parts.length > 1 && !isBundled) recordConversion(called);
    return this.#parts.map((part) => (typeof part === 'string' ? part : MASK)).join('');
  }

  /** The same text as {@link Script.toString}. */
  toJSON(): string {
    return this.#masked(Script.prototype.toJSON);
  }

  /** What `console.log` shows: the code, with `***` for its secrets. */
  [inspect.custom](): string {
    return `sh\`${this.toString()}\``;
  }
}

brandClass(Script, 'script');

const parsed = new WeakMap<readonly string[], Holes>();
/** The literals of {@link Script.lines} by the number of lines, so that they are parsed once, too. */
const lineBreaks: (readonly string[])[] = [];

function holesOf(literals: readonly string[]): Holes {
  return parsed.getOrInsertComputed(literals, () => new Holes(literals));
}

/** Whether a value puts a secret into the words around it. An inserted script has its own commands, unless it is quoted. */
function secretsOf(value: Interpolated | undefined): readonly Secret[] {
  if (value instanceof Script) return value.source?.literals.length === 0 ? value.secrets : [];
  if (Array.isArray(value)) return value.flatMap(secretsOf);
  return value instanceof Secret ? [value] : [];
}

/** What stands for a value while the template is parsed. A script of one line may supply a command word, such as `ssh`. */
function outlineOf(value: Interpolated): string {
  if (typeof value === 'string') return outlineOfWord(value);
  if (Array.isArray(value)) return value.map(outlineOf).join(' ');
  const source = value instanceof Script ? value.source : undefined;
  if (!source?.literals.length || source.literals.some((text) => text.includes('\n'))) return '_';
  return String.raw({ raw: source.literals }, ...source.values.map(outlineOf));
}

/** The code of each template, which is the same for all hosts. */
const unescaped = new WeakMap<
  TemplateStringsArray,
  { readonly code: readonly string[]; readonly place: Traced }
>();

/**
 * Builds a shell script and quotes every interpolated value: ``sh`rm -f ${path}` ``. Inside of quotes, a value is a
 * part of the quoted text. An array becomes several words, a Script is inserted unchanged, a Secret is quoted and never
 * shown. Escapes are those of `String.raw`: `\n` in the template reaches the shell unchanged.
 */
export function sh(literals: TemplateStringsArray, ...values: Interpolated[]): Script {
  if (!Array.isArray(literals?.raw)) throw new Error('sh takes no parentheses: write sh`…`');
  let known = unescaped.get(literals);
  if (known === undefined) {
    known = { code: literals.raw.map(unescapeTemplate), place: traceCaller(sh) };
    unescaped.set(literals, known);
    noteTemplate(known.code, known.place);
  }
  // The scripts of task types also have paths and keywords as values, which must stay strings.
  const hasSecrets = values.length > 0 && hasUntypedValue(values) && !isBundled && isCalledByUser(sh);
  const source = {
    literals: known.code,
    values: hasSecrets ? values.map(restoredSecret) : values,
    place: known.place,
  };
  return Script.fromTemplate(source);
}

/** Joins scripts line by line; `undefined` and `false` are left out. */
export function lines(...scripts: (Script | undefined | false)[]): Script {
  const all: Script[] = [];
  for (const script of scripts) if (script && script instanceof Script) all.push(script);
  return Script.lines(all);
}

/** A value as one word of POSIX sh. */
export function quote(value: string | number): string {
  return asWord(String(value));
}

/** Joins adjacent texts, so that a script without secrets has one part, however many scripts it was made of. */
function merged(parts: readonly ScriptPart[]): readonly ScriptPart[] {
  const all: ScriptPart[] = [];
  let text = '';
  for (const part of parts) {
    if (typeof part === 'string') text += part;
    else {
      all.push(text, part);
      text = '';
    }
  }
  all.push(text);
  return all;
}

/** A script that several runs use has each run's value of the secret. @throws PlayError `input` if it can't be read */
function hidden(of: Secret, quoted: () => string): Hidden {
  const scope = currentScope();
  // An unset secret is read again when the code is used.
  const first = collectingUnsetReads((unset) => {
    const { value } = withoutWaiting(quoted);
    return unset.length === 0 ? value : undefined;
  });
  return {
    of,
    get code() {
      return scope === currentScope() ? (first ?? quoted()) : quoted();
    },
  };
}

function quoteValue(value: Exclude<Interpolated, Script> | undefined, quoting: Quoting): ScriptPart[] {
  // Left out, it would turn `rm -r /srv/NAME` into `rm -r /srv/`.
  if (value === undefined) throw new UnsetValue('a value in a script');
  if (typeof value === 'string' || typeof value === 'number') return [quoting(String(value))];
  if (value instanceof Secret) return [hidden(value, () => quoting(value.reveal()))];
  if (!Array.isArray(value)) {
    const kind =
      value === null
        ? 'null'
        : Object.prototype.toString.call(value).slice('[object '.length, -1).toLowerCase();
    const remedy =
      kind === 'promise'
        ? 'await it'
        : kind === 'null'
          ? 'write a default with ??'
          : 'convert it, as with String(…) or JSON.stringify(…)';
    throw new Error(
      `a value in a script must be a string, a number or a list of them, not ${kind}: ${remedy}`,
    );
  }
  const words: ScriptPart[] = [];
  for (const item of value) words.push(' ', ...quoteValue(item, quoting));
  return words.slice(1);
}

/** Unescapes only backticks and `${`, which a template literal forces us to escape; the shell gets all other escapes. */
function unescapeTemplate(raw: string): string {
  return raw.replaceAll('\\`', '`').replaceAll('\\${', '${');
}
