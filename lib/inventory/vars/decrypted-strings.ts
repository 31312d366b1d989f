import { confidentialKeys, confidentialValues } from '../../template/taint.ts';
import { isTemplate } from '../../template/template.ts';
import { isMap, mapFrom, pairsOf } from '../../template/values.ts';
import { isInRun, perRun } from '../../util/run-scope.ts';
import { decryptedSecret } from '../../util/secrets/decrypted-secret.ts';
import { encryptedNames } from '../../util/secrets/names.ts';
import { isDistinctive, type Origin, strongerOrigin, variableOrigin } from '../../util/secrets/origin.ts';
import { recordPlainValue } from '../../util/secrets/plain-values.ts';
import { runRedactor } from '../../util/secrets/redact.ts';
import { announce } from '../../util/secrets/secret.ts';
import type { Value } from '../inventory.ts';

/** The setting `publicVars` of the current run. */
export const publicVars: () => Set<string> = perRun(() => new Set());

/** The scalars of the encrypted files that the current run has loaded. */
const loaded = perRun(() => new Map<string | number, Origin>());
const loadedWith = new WeakMap<object, { values: ReturnType<typeof loaded>; names: ReadonlySet<string> }>();

/** Whether `publicVars` lists a variable or its part. @param keys the variable's name, then the keys of nested maps */
export function isPublicVar(keys: readonly string[]): boolean {
  return keys.some((_, at) => publicVars().has(keys.slice(0, at + 1).join('.')));
}

/** A scalar of an encrypted file. A string becomes a secret, and a number keeps its type. */
export function decryptedScalar(value: Value, keys: readonly string[]): Value {
  if ((typeof value !== 'string' && typeof value !== 'number') || value === '' || isPublicVar(keys))
    return value;
  const origin = variableOrigin(keys, String(value));
  register(origin, value);
  return typeof value === 'number' ? value : decryptedSecret(value, origin);
}

/** Remembers the values that were decrypted for an inventory, and its `publicVars`, for {@link maskLoadedValues} in later runs. */
export function keepLoadedValues(owner: object): void {
  loadedWith.set(owner, { values: loaded(), names: publicVars() });
}

export function maskLoadedValues(owner: object): void {
  const { values, names = [] } = loadedWith.get(owner) ?? {};
  values?.forEach(register);
  for (const name of names) publicVars().add(name);
}

/** A host may print a value that the run does not read, so likely secrets are masked from the start. */
function register(origin: Origin, value: string | number): void {
  loaded().set(value, strongerOrigin(loaded().get(value), origin));
  if (!isInRun()) return;
  encryptedNames().add(origin.name);
  for (const key of origin.name.split('.').slice(1)) confidentialKeys().add(key);
  if (typeof value === 'number') {
    confidentialValues().add(value);
    if (origin.isCredential && value >= 100_000) recordPlainValue(String(value), origin);
  } else if (!isTemplate(value) && (origin.isCredential || (isDistinctive(value) && !value.includes('\n'))))
    announce(value);
  if (origin.isCredential && !origin.isUncertain && typeof value === 'string' && !isTemplate(value))
    runRedactor().learnCredential?.(value);
}

/** The variable of a loaded encrypted file that has this value. */
export function loadedOrigin(value: string): Origin | undefined {
  return loaded().get(value);
}

/** Masks data that is stored to be used again. The text is unchanged if it only shares ordinary values with an encrypted file. */
export function withoutCredentials(text: string): string {
  const found: string[] = [];
  const masked = runRedactor().clean(text, (spelling) => found.push(spelling));
  return found.every((value) => loaded().get(value)?.isCredential === false) ? text : masked;
}

/** The value with secrets for its strings at any depth. A string without an origin stays as it is. */
export function withDecryptedStrings(value: Value, originFor: (text: string) => Origin | undefined): Value {
  return mapScalars(value, [], (item) => {
    const origin = typeof item === 'string' && item !== '' && originFor(item);
    return origin ? decryptedSecret(item, origin) : item;
  });
}

/** Converts the scalars of a value at any depth. */
export function mapScalars(value: Value, keys: readonly string[], convert: typeof decryptedScalar): Value {
  if (Array.isArray(value)) return value.map((item) => mapScalars(item, keys, convert));
  if (!isMap(value)) return convert(value, keys);
  return mapFrom(
    pairsOf(value).map(([key, item]) => [key, mapScalars(item as Value, [...keys, String(key)], convert)]),
  );
}
