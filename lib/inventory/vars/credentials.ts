// A credential in a variable that is not encrypted stays a string. The run finds it by its value, as it finds an encrypted one.
import { isTemplate } from '../../template/template.ts';
import { isMap, LazyMap, mapFrom, pairsOf } from '../../template/values.ts';
import { LIMITS } from '../../util/limits.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { isInRun, perRun } from '../../util/run-scope.ts';
import { isCredential, mapUrlPasswords } from '../../util/secrets/credential-names.ts';
import { decryptedSecret } from '../../util/secrets/decrypted-secret.ts';
import { isPlainWord, type Origin } from '../../util/secrets/origin.ts';
import {
  findOrigin,
  hasPlainValues,
  plainValues,
  recordPlainValue,
} from '../../util/secrets/plain-values.ts';
import { runRedactor } from '../../util/secrets/redact.ts';
import { ComposedSecret } from '../../util/secrets/secret.ts';
import { isPublicVar } from './decrypted-strings.ts';

interface Seen {
  /** Most hosts share their values, so each is examined once under each name. */
  readonly values: Map<string, Set<unknown>>;
  openText?: string | undefined;
}

const seen = perRun((): Seen => ({ values: new Map() }));

/** Tells the run about the credentials in a variable, at any depth. */
export function recordCredentials(name: string, value: unknown): void {
  if (!isInRun()) return;
  const known = seen().values.getOrInsertComputed(name, () => new Set());
  if (known.has(value)) return;
  known.add(value);
  mapped(value, [name], (item, keys) => {
    const text = String(item);
    const origin = isTemplate(text) ? undefined : originOf(keys, text);
    if (origin && !isOpenWord(text)) {
      recordPlainValue(text, origin);
      if (typeof item === 'string') plainValues().untyped.add(text);
    }
    if (!isPublicVar(keys)) mapUrlPasswords(text, (password) => recordUrlPassword(keys, password));
    return item;
  });
}

function recordUrlPassword(keys: readonly string[], password: string): string {
  const origin = plainOrigin(keys);
  // A password that can't be told from other text is recognized only in a URL.
  if (!isCredential(['password'], password) || isOpenWord(password))
    recordPlainValue(`:${password}@`, origin);
  else
    for (const each of new Set([password, orUndefined(() => decodeURIComponent(password)) ?? password]))
      recordPlainValue(each, origin);
  return password;
}

/** A variable with `***` for its credentials. A template that only names another variable stays. */
export function withMaskedCredentials(name: string, value: unknown): unknown {
  return mapped(value, [name], (item, keys) => {
    if (isPublicVar(keys) || /^\{\{ *[\w.]+ *\}\}$/.test(String(item))) return item;
    if (isCredential(keys, String(item))) return '***';
    return typeof item === 'string' ? mapUrlPasswords(item, () => '***') : item;
  });
}

/** A variable for a template file, with secrets for the strings that have a credential, because a filter can change their text. */
export function withCredentialSecrets(name: string, value: unknown): unknown {
  recordCredentials(name, value);
  return mapped(value, [name], (item, keys) => {
    if (typeof item !== 'string') return item;
    const origin = originOf(keys, item) ?? (hasPlainValues() ? findOrigin(item) : undefined);
    // Revealing a composed secret does not mask its text in other output.
    return origin?.isPlain ? decryptedSecret(new ComposedSecret([], () => item), origin) : item;
  });
}

function originOf(keys: readonly string[], value: string): Origin | undefined {
  return isCredential(keys, value) && !isPublicVar(keys) ? plainOrigin(keys) : undefined;
}

function plainOrigin(keys: readonly string[]): Origin {
  return { name: keys.join('.'), isCredential: true, isPlain: true };
}

/** A password such as `postgres` may also be a name in the project. A search could not tell the two apart. */
function isOpenWord(value: string): boolean {
  if (!isPlainWord(value)) return false;
  const run = seen();
  run.openText ??= runRedactor().openText?.();
  return run.openText?.includes(value) === true;
}

/** Converts the strings and numbers of a value. A list or a map in which nothing changes keeps its identity. */
function mapped(
  value: unknown,
  keys: readonly string[],
  convert: (item: string | number, keys: readonly string[]) => unknown,
  depth = 0,
): unknown {
  if (typeof value === 'string' || typeof value === 'number') return convert(value, keys);
  if (depth > LIMITS.nesting || value instanceof LazyMap) return value;
  if (Array.isArray(value)) {
    const items = value.map((item) => mapped(item, keys, convert, depth + 1));
    return items.every((item, at) => Object.is(item, value[at])) ? value : items;
  }
  if (!isMap(value)) return value;
  const pairs = pairsOf(value);
  const items = pairs.map(([key, item]) => mapped(item, [...keys, String(key)], convert, depth + 1));
  return pairs.every(([, item], at) => Object.is(item, items[at]))
    ? value
    : mapFrom(pairs.map(([key], at) => [key, items[at]]));
}
