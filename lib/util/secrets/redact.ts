import { perRun } from '../run-scope.ts';
import { sharedValue } from '../shared.ts';
import { Fragments } from './fragments.ts';
import { isPartOfName, type Match } from './names.ts';
import { spellings } from './spellings.ts';

/** Characters by which values are found. Shorter values would match in ordinary words. */
const START = 4;
/** From this length on, a search costs more than remembering its result. */
const LONG_TEXT = 4096;
/** Words that tell nothing, and that are in every text. */
const NO_SECRETS = /^(?:true|false|yes|no|on|off|null|none)$/i;

/** For the result of a template with a secret: the lines that contain no secret, without their indentation. */
export const publicLines: () => Map<string, ReadonlySet<string>> = sharedValue('public-lines.1', () =>
  perRun(() => new Map()),
);

/** Removes known secrets from text that hosts return. */
export class Redactor {
  /** Lines whose spellings are known. */
  readonly #known = new Set<string>();
  /** Spellings by their first characters. */
  readonly #values = new Map<string, Set<string>>();
  /** The same, the longest first; made when they are needed. */
  readonly #sorted = new Map<string, readonly string[]>();
  /** By the hash of the first characters, whether a value begins with them: most positions of a text need only this. */
  readonly #starts = new Uint8Array(0x10000);
  /** Values that are too short to be searched for in words. */
  readonly #short = new Set<string>();
  #shortPattern: RegExp | undefined;
  #fragments: Fragments | undefined;
  /** The last long text without a secret. The content of a file is searched several times for each host. */
  #lastPlain: string | undefined;
  /** Reads what the project states openly. The names in it are not masked as parts of a credential. */
  openText?: () => string;

  add(...secrets: readonly { reveal(): string }[]): void {
    for (const secret of secrets) this.learn(secret.reveal());
  }

  /** Adds the value of a secret. */
  learn(value: string): void {
    if (this.#known.has(value)) return;
    this.#known.add(value);
    this.#lastPlain = undefined;
    const shown = publicLines().get(value);
    for (const spelling of spellings(value)) if (!shown?.has(spelling)) this.#addSpelling(spelling);
  }

  /** Also hides the long parts of a value that code can escape or cut. */
  learnCredential(value: string): void {
    this.#fragments ??= new Fragments();
    this.#fragments.add(value);
    this.#lastPlain = undefined;
  }

  /** Whether a text has a long part of such a value. */
  hasCredential(text: string): boolean {
    return (this.#fragments?.clean(text, this.openText) ?? text) !== text;
  }

  get isEmpty(): boolean {
    return this.#known.size === 0;
  }

  /** The values that were learned. */
  values(): readonly string[] {
    return [...this.#known];
  }

  /**
   * The text with every secret replaced with `***`.
   * @param onMatch gets each secret, and whether it is a whole word
   * @param isKept selects the matches that are not replaced
   */
  clean(
    text: string,
    onMatch?: (spelling: string, isWord: boolean) => void,
    isKept?: (match: Match) => boolean,
  ): string {
    if (this.#known.size === 0 || text === this.#lastPlain) return text;
    const cleaned = this.#replace(text, onMatch, isKept);
    if (text.length >= LONG_TEXT && cleaned === text && isKept === undefined) this.#lastPlain = text;
    return cleaned;
  }

  #replace(...[text, onMatch, isKept]: Parameters<Redactor['clean']>): string {
    let cleaned = '';
    let end = 0;
    // Each step shifts one character out of the hash, and the next one in.
    let start = hash(text, START - 1);
    for (let at = 0; at <= text.length - START; at += 1) {
      start = ((start << 4) ^ text.charCodeAt(at + START - 1)) & 0xffff;
      if (this.#starts[start] === 0) continue;
      const found = this.#beginningWith(text.slice(at, at + START)).find((value) =>
        text.startsWith(value, at),
      );
      if (found === undefined || isKept?.({ text, start: at, end: at + found.length })) continue;
      onMatch?.(found, isBoundary(text, at) && isBoundary(text, at + found.length));
      // Secrets that overlap are one.
      if (at >= end) cleaned += `${text.slice(end, at)}***`;
      end = Math.max(end, at + found.length);
    }
    if (onMatch && this.#short.size > 0)
      for (const [word] of text.matchAll(this.#pattern())) onMatch(word, true);
    const whole = end === 0 ? text : cleaned + text.slice(end);
    const long = this.#fragments?.clean(whole, this.openText) ?? whole;
    if (this.#short.size === 0) return long;
    return long.replaceAll(this.#pattern(), (word, at: number) =>
      isKept?.({ text: long, start: at, end: at + word.length }) ? word : '***',
    );
  }

  #addSpelling(value: string): void {
    if (value.length < 2 || NO_SECRETS.test(value)) return;
    if (value.length < START) {
      this.#short.add(value);
      this.#shortPattern = undefined;
      return;
    }
    const start = value.slice(0, START);
    const others = this.#values.get(start) ?? new Set();
    this.#values.set(start, others.add(value));
    this.#sorted.delete(start);
    this.#starts[hash(value, START)] = 1;
  }

  #beginningWith(start: string): readonly string[] {
    const known = this.#sorted.get(start);
    if (known !== undefined) return known;
    const sorted = [...(this.#values.get(start) ?? [])].sort((a, b) => b.length - a.length);
    if (sorted.length > 0) this.#sorted.set(start, sorted);
    return sorted;
  }

  /** Short values count only where they are a whole word. */
  #pattern(): RegExp {
    if (this.#shortPattern !== undefined) return this.#shortPattern;
    const words = [...this.#short].sort((a, b) => b.length - a.length).map(RegExp.escape);
    this.#shortPattern = new RegExp(`(?<![\\p{L}\\p{N}_])(?:${words.join('|')})(?![\\p{L}\\p{N}_])`, 'gu');
    return this.#shortPattern;
  }
}

function isBoundary(text: string, at: number): boolean {
  return !/^[\p{L}\p{N}_]{2}$/u.test(text.substring(at - 1, at + 1));
}

/** 16 bits for the first characters of a text. Only the last four of them count. */
function hash(text: string, length: number): number {
  let bits = 0;
  for (let at = 0; at < length; at += 1) bits = ((bits << 4) ^ text.charCodeAt(at)) & 0xffff;
  return bits;
}

/** Knows all secrets that the current run has revealed, also in the copy of the library that a JavaScript playbook imports. */
export const runRedactor: () => Redactor = sharedValue('run-redactor.1', () => perRun(() => new Redactor()));

/** The text without the secrets of the current run. */
export function withoutSecrets(text: string): string {
  return runRedactor().clean(text);
}

/** A warning or an error without secrets. The names of variables and options stay readable. */
export function maskedMessage(text: string, redactor = runRedactor()): string {
  return redactor.clean(text, undefined, isPartOfName);
}

/** Messages as JSON without the secrets of the current run. Fixed words and keys stay. */
export function jsonWithoutSecrets(value: object): string {
  return JSON.stringify(value, (key, item: unknown) =>
    typeof item === 'string' && key !== 'type' && key !== 'kind' ? maskedMessage(item) : item,
  );
}
