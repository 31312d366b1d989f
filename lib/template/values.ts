import { inputError, type PlayError } from '../util/errors.ts';
import { decryptedSecret, namedSecret, secretOrigin } from '../util/secrets/decrypted-secret.ts';
import { type Origin, strongerOrigin } from '../util/secrets/origin.ts';
import { findOrigin } from '../util/secrets/plain-values.ts';
import { Secret } from '../util/secrets/secret.ts';
import { TAINT } from '../util/secrets/template-diff.ts';
import { CONTAINER, copied, lettersOf, spend } from './budget.ts';
import { undefinedError, withoutValues } from './errors.ts';
import { taint, trackScalar } from './taint.ts';

/** The value of a name or a path that leads to nothing. Only `default` and a few others accept it. */
export class Undefined {
  readonly #error: () => PlayError;

  /** @param error a function, because most undefined values are only tested */
  constructor(error: () => PlayError) {
    this.#error = error;
  }

  fail(): never {
    throw this.#error();
  }
}

/** The value of `a if test` if the test fails. It is undefined, but can be used as an empty text. */
export const BLANK = new Undefined(() =>
  undefinedError('the expression has no value: its "if" has no "else"', 'add an "else"'),
);

/** A float without a fraction. As text it has one, as in Python: `version: 2.0` gives `app-2.0.tar.gz`. */
export class WholeFloat {
  readonly value: number;

  constructor(value: number) {
    this.value = value;
  }

  toString(): string {
    return Math.abs(this.value) < 1e16 ? `${this.value}.0` : this.value.toExponential();
  }
}

/** The result of an operation that gives a float in Python. */
export function toFloat(value: number): number | WholeFloat {
  return Number.isInteger(value) ? new WholeFloat(value) : value;
}

/** Whether the value is a float, also one without a fraction. */
export function isFloat(value: unknown): boolean {
  return value instanceof WholeFloat || (typeof value === 'number' && !Number.isInteger(value));
}

/** A map whose values are computed when they are read, such as the variables of a host. */
export class LazyMap {
  readonly keys: () => readonly string[];
  /** The value of a key; `undefined` if there is none. */
  readonly read: (key: string) => unknown;

  constructor(keys: () => readonly string[], read: (key: string) => unknown) {
    this.keys = keys;
    this.read = read;
  }

  /** It can have more keys than it lists: the facts of a host. */
  has(key: string): boolean {
    if (this.keys().includes(key)) return true;
    const value = this.read(key);
    return value !== undefined && !(value instanceof Undefined);
  }
}

export type MapValue = LazyMap | Readonly<Record<string, unknown>>;

export function isMap(value: unknown): value is MapValue {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return !(value instanceof Secret || value instanceof Undefined || value instanceof WholeFloat);
}

export function keysOf(map: MapValue): readonly string[] {
  if (map instanceof LazyMap) return map.keys();
  const keys = typedKeys.get(map);
  return keys ? [...keys.keys()] : Object.keys(map);
}

/** The keys of a map in their order and with their types, if JavaScript would lose these: `{443: 'https', 80: 'http'}`. */
const typedKeys = new WeakMap<object, Map<string, unknown>>();

/** A map whose keys keep their order and their types in templates. */
export function mapFrom<T>(pairs: Iterable<readonly [key: unknown, value: T]>): Record<string, T> {
  const map = {};
  for (const [key, value] of pairs) putKey(map, key, value);
  return map;
}

export function putKey(map: object, key: unknown, value: unknown): void {
  const name = String(plain(key));
  if (!typedKeys.has(map) && (name !== key || /^\d+$/.test(name)))
    typedKeys.set(map, new Map(Object.keys(map).map((each) => [each, each])));
  typedKeys.get(map)?.set(name, key);
  Object.defineProperty(map, name, { value, enumerable: true, writable: true, configurable: true });
}

export function removeKey(map: object, name: string): void {
  typedKeys.get(map)?.delete(name);
  Reflect.deleteProperty(map, name);
}

/** Like {@link entriesOf}, but the keys have their types. */
export function pairsOf(map: MapValue): readonly (readonly [unknown, unknown])[] {
  const keys = typedKeys.get(map);
  return keys ? entriesOf(map).map(([name, item]) => [keys.get(name), item]) : entriesOf(map);
}

/** The value of a key; `undefined` if there is none. */
export function valueAt(map: MapValue, key: string): unknown {
  if (map instanceof LazyMap) return map.read(key);
  return Object.hasOwn(map, key) ? map[key] : undefined;
}

export function entriesOf(map: MapValue): readonly (readonly [string, unknown])[] {
  const keys = keysOf(map);
  if (!(map instanceof LazyMap)) return keys.map((key) => [key, map[key]]);
  // Its size is known only now.
  spend(keys.length * CONTAINER);
  return keys.map((key) => [key, copied(map.read(key))]);
}

/** The strongest origin of the secrets that a template has used, or false if it has used none. */
type Secrecy = false | Origin;

/** The secrets whose text was used since the last {@link watchSecrets} began. */
let used: Secrecy = false;

/** Runs code, and reports whether it used the text of a secret: then its result is a secret, too. */
export function watchSecrets<T>(code: () => T): { readonly result: T; readonly secrecy: Secrecy } {
  const before = used;
  used = false;
  try {
    return { result: code(), secrecy: used };
  } catch (thrown) {
    throw used ? withoutValues(thrown) : thrown;
  } finally {
    used = before;
  }
}

/** A text as the kind of secret that it was made of. */
export function withSecrecy(value: string, secrecy: Secrecy): string | Secret {
  if (!secrecy) return value;
  return secrecy.isMarked ? namedSecret(new Secret(value), secrecy.name) : decryptedSecret(value, secrecy);
}

/** The value, of a secret its text. @throws PlayError `input` for an undefined value */
export function plain(value: unknown): unknown {
  if (value instanceof Undefined) return value === BLANK ? '' : value.fail();
  if (typeof value === 'function')
    throw inputError('a macro is used as a value', { next: 'call it: name()' });
  if (value instanceof WholeFloat) {
    trackScalar(value.value);
    return value.value;
  }
  if (typeof value === 'string' || typeof value === 'number') trackScalar(value);
  // A numeric password keeps its type, so only its value identifies it.
  const origin = typeof value === 'number' && value >= 100_000 ? findOrigin(String(value)) : undefined;
  if (origin?.isCredential) used = strongerOrigin(used || undefined, origin);
  if (!(value instanceof Secret)) return value;
  used = strongerOrigin(used || undefined, secretOrigin(value));
  taint(TAINT.secret);
  const revealed = value.reveal();
  spend(revealed.length);
  return revealed;
}

/** The strings and numbers in a value, at any depth. */
export function scalarsIn(value: unknown): readonly unknown[] {
  if (typeof value === 'object' && value !== null) return Object.values(value).flatMap(scalarsIn);
  return typeof value === 'number' || (typeof value === 'string' && value !== '') ? [value] : [];
}

/** The result of a template with plain numbers, for code outside templates. */
export function simplified(value: unknown): unknown {
  if (value instanceof WholeFloat) return value.value;
  if (Array.isArray(value)) return value.map(simplified);
  if (!isMap(value)) return value;
  return mapFrom(pairsOf(value).map(([key, item]) => [key, simplified(item)]));
}

/** The result of a template; after a secret its texts are secrets, and after a marked one also its numbers. */
export function finished(value: unknown, secrecy: Secrecy): unknown {
  if (value instanceof Undefined || typeof value === 'function') return plain(value);
  if (value === undefined) return null;
  if (Array.isArray(value)) return value.map((item) => finished(item, secrecy));
  if (isMap(value)) {
    return mapFrom(pairsOf(value).map(([key, item]) => [key, finished(item, secrecy)]));
  }
  if (secrecy !== false && secrecy.isMarked && (typeof value === 'number' || value instanceof WholeFloat))
    return new Secret(text(value));
  return typeof value === 'string' ? withSecrecy(value, secrecy) : value;
}

/** Python's `bool()`. A secret does not become known by it. */
export function isTrue(value: unknown): boolean {
  if (value instanceof Secret) return value.reveal() !== '';
  if (Array.isArray(value)) return value.length > 0;
  return isMap(value) ? keysOf(value).length > 0 : typeof value === 'function' || Boolean(plain(value));
}

/** Python's `str()`. */
export function text(value: unknown): string {
  const known = plain(value);
  if (value instanceof WholeFloat) return String(value);
  return typeof known === 'string' ? known : written(known);
}

/** Python's `repr()`. */
export function written(value: unknown): string {
  const known = plain(value);
  if (value instanceof WholeFloat) return String(value);
  if (typeof known === 'string') return quoted(known);
  if (known === null || known === undefined) return 'None';
  if (typeof known === 'boolean') return known ? 'True' : 'False';
  if (Array.isArray(known)) return `[${known.map(written).join(', ')}]`;
  if (typeof known === 'number' && known !== 0 && Math.abs(known) < 1e-4)
    return known.toExponential().replace(/e-(\d)$/, 'e-0$1');
  if (Number.isInteger(known) && !Number.isSafeInteger(known))
    throw inputError('a number is too large to keep all its digits', {
      next: 'write it as a string, in quotes',
    });
  if (!isMap(known)) return String(known);
  return `{${pairsOf(known)
    .map(([key, item]) => `${written(key)}: ${written(item)}`)
    .join(', ')}}`;
}

function quoted(value: string): string {
  const quote = value.includes("'") && !value.includes('"') ? '"' : "'";
  const escaped = value
    .replace(/[\\\n\r\t]/g, (char) => ({ '\\': '\\\\', '\n': '\\n', '\r': '\\r' })[char] ?? '\\t')
    .replaceAll(quote, `\\${quote}`);
  return `${quote}${escaped}${quote}`;
}

/** A word for the type, for errors. */
export function kindOf(value: unknown): string {
  if (typeof value === 'string' || value instanceof Secret) return 'a string';
  if (typeof value === 'number' || value instanceof WholeFloat) return 'a number';
  if (typeof value === 'boolean') return 'a boolean';
  if (value === null || value === undefined) return 'none';
  return Array.isArray(value) ? 'a list' : 'a map';
}

/** The items of a list, the keys of a map, the characters of a string. */
export function itemsOf(value: unknown): readonly unknown[] {
  const known = plain(value);
  if (Array.isArray(known)) return known;
  if (typeof known === 'string') return lettersOf(known);
  if (isMap(known)) return [...(typedKeys.get(known)?.values() ?? keysOf(known))];
  throw inputError(`expected a list, not ${kindOf(known)}`);
}

export function mapOf(value: unknown): MapValue {
  const known = plain(value);
  if (isMap(known)) return known;
  throw inputError(`expected a map, not ${kindOf(known)}`);
}

/** A number or a boolean as a number. */
export function numberOf(value: unknown): number {
  const known = plain(value);
  if (typeof known === 'number' || typeof known === 'boolean') return Number(known);
  throw inputError(`expected a number, not ${kindOf(known)}`, {
    next: typeof known === 'string' ? 'convert it with the filter int or float' : undefined,
  });
}
