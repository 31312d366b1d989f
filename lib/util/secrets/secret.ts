import { createHash } from 'node:crypto';
import { inspect } from 'node:util';
import { brandClass } from '../brand.ts';
import { isInRun } from '../run-scope.ts';
import { UnsetValue } from '../unset-value.ts';
import { isBundled, isCalledByUser } from '../user-caller.ts';
import { MASK, recordConversion } from './conversions.ts';
import { checkNotPrinted } from './printed-output.ts';
import { publicLines, runRedactor } from './redact.ts';

/**
 * Tells the current run about a value that is no longer hidden in a {@link Secret}.
 * @param called the function that returns the value. If the user's code has called it, that code may escape or cut the value.
 */
export function announce(value: string, called?: () => string): void {
  if (!isInRun()) return;
  runRedactor().learn(value);
  if (called && !isBundled && isCalledByUser(called)) runRedactor().learnCredential?.(value);
}

/**
 * A value that prints as `***` wherever it is converted to text: logs, JSON, errors, diffs.
 * Only {@link Secret.reveal} returns it, for the one place it may be sent to: a host's stdin.
 * A secret of another copy of the library is an instance, too.
 */
export class Secret {
  readonly #value: string;

  constructor(value: string) {
    this.#value = value;
  }

  /** The value in plain text. The run that calls this hides it in all output from now on. */
  reveal(): string {
    // A text of several lines is mostly a configuration file, whose lines are no secrets of their own.
    if (!this.#value.includes('\n')) announce(this.#value, Secret.prototype.reveal);
    return this.#value;
  }

  /** Hex SHA-256 of the value, to compare without showing it; only for values that can't be guessed. */
  fingerprint(): string {
    return createHash('sha256').update(this.reveal()).digest('hex');
  }

  /** Whether the value matches. @param mayRead with false, a secret that must first be read or composed counts as empty */
  matches(pattern: RegExp, mayRead = true): boolean {
    return pattern.test(this.#value === '' && mayRead ? this.reveal() : this.#value);
  }

  /** Always `***`. A run warns about the conversion, and refuses a task that contains its result. */
  toString(): string {
    recordConversion(Secret.prototype.toString);
    return MASK;
  }

  /** Always `***`, like {@link Secret.toString}. */
  toJSON(): string {
    recordConversion(Secret.prototype.toJSON);
    return MASK;
  }

  /** Always `***`: what `console.log` shows. */
  [inspect.custom](): string {
    return MASK;
  }
}

brandClass(Secret, 'secret');

/** Marks a value as secret; a Secret is returned unchanged. */
export function secret(value: string | Secret): Secret;
/** A text with secrets in it, which is secret, too: ``secret`amqp://admin:${password}@web1` ``. */
export function secret(literals: TemplateStringsArray, ...values: (string | number | Secret)[]): Secret;
export function secret(
  value: string | Secret | TemplateStringsArray,
  ...values: (string | number | Secret)[]
): Secret {
  if (typeof value === 'string') {
    checkNotPrinted(value);
    return new Secret(value);
  }
  if (value instanceof Secret) return value;
  if ([value, ...values].some((part) => part === undefined)) throw new UnsetValue('a value in a secret');
  const objects = values.filter((part) => typeof part === 'object' && !(part instanceof Secret));
  if (objects.some((part) => part === null || /^\[object \w+\]$/.test(String(part))))
    throw new Error(
      'a value in a secret must be a string, a number or a secret: convert it, or write a default with ??',
    );
  const texts = values.map((part) => (part instanceof Secret ? part : String(part)));
  // If the text contains a secret, its other values need not be secret.
  if (texts.every((part) => typeof part === 'string')) texts.forEach(checkNotPrinted);
  // The secrets in a list or a script have just become masks.
  if (objects.some((part) => String(part).includes(MASK))) recordConversion(secret);
  // The literal lines of ts-play's own files and requests are not secret.
  const isOurs = value.join().includes('\n') && !isBundled && !isCalledByUser(secret);
  return new ComposedSecret(texts, () => {
    const parts = texts.map(reveal);
    const text = value.map((literal, index) => `${literal}${parts[index] ?? ''}`).join('');
    if (isOurs) publicLines().set(text, new Set(value.join('\0').split(/\s*\n\s*/)));
    return text;
  });
}

/** A registered symbol, so that another copy of the library finds the parts, too. */
const PARTS: unique symbol = Symbol.for('ts-play.secret.parts.1');

/** A text that is put together when it is used: its secrets may have to be read first. */
export class ComposedSecret extends Secret {
  readonly #parts: readonly unknown[];
  readonly #compose: () => string;

  constructor(parts: readonly unknown[], compose: () => string) {
    super('');
    this.#parts = parts;
    this.#compose = compose;
  }

  /** The values that a secret is made of; undefined if it is not composed. */
  static partsOf(value: Secret): readonly unknown[] | undefined {
    return Reflect.get(value, PARTS);
  }

  get [PARTS](): readonly unknown[] {
    return this.#parts;
  }

  override reveal(): string {
    return this.#compose();
  }
}

/** The value in plain text, whether or not it is a secret. */
export function reveal(value: string | Secret): string {
  return typeof value === 'object' && value instanceof Secret ? value.reveal() : value;
}

/** A variable for a setting of the engine: a secret in plain text, and any other value unchanged. */
export function revealValue<T>(value: T): Exclude<T, Secret> | string {
  // `instanceof Secret` is slow for a string.
  return typeof value === 'object' && value instanceof Secret
    ? value.reveal()
    : (value as Exclude<T, Secret>);
}

/** The secrets in a value, at any depth. */
export function secretsIn(value: unknown): readonly Secret[] {
  return typeof value === 'object' && value !== null ? collectSecrets(value, []) : [];
}

function collectSecrets(value: object, found: Secret[]): readonly Secret[] {
  if (value instanceof Secret) found.push(value);
  else
    for (const each of Object.values(value))
      if (typeof each === 'object' && each !== null) collectSecrets(each, found);
  return found;
}
