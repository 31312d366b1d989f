import { isTemplate } from '../../template/template.ts';
import { isMap, mapFrom, pairsOf } from '../../template/values.ts';
import { isInRun, perRun } from '../../util/run-scope.ts';
import { decryptedSecret } from '../../util/secrets/decrypted-secret.ts';
import { isDistinctive, type Origin, SECRET_NAME } from '../../util/secrets/origin.ts';
import { recordPlainValue } from '../../util/secrets/plain-values.ts';
import { announce } from '../../util/secrets/secret.ts';
import type { Value } from '../inventory.ts';

/** The setting `publicVars` of the current run. */
export const publicVars: () => Set<string> = perRun(() => new Set());

/** The decrypted values that a run masks even if it does not read them, because a host may print them. */
const loaded = perRun(() => new Map<string | number, Origin>());
const loadedWith = new WeakMap<object, ReturnType<typeof loaded>>();

/** Whether `publicVars` lists a variable or its part. @param keys the variable's name, then the keys of nested maps */
export function isPublicVar(keys: readonly string[]): boolean {
  return keys.some((_, at) => publicVars().has(keys.slice(0, at + 1).join('.')));
}

/** A scalar of an encrypted file. A string becomes a secret, and a number keeps its type. */
export function decryptedScalar(value: Value, keys: readonly string[]): Value {
  if ((typeof value !== 'string' && typeof value !== 'number') || value === '' || isPublicVar(keys))
    return value;
  const origin = { name: keys.join('.'), isCredential: keys.some((key) => SECRET_NAME.test(key)) };
  const isMasked =
    typeof value === 'number'
      ? origin.isCredential && value >= 100_000
      : !isTemplate(value) && (origin.isCredential || (isDistinctive(value) && !value.includes('\n')));
  if (isMasked) loaded().set(value, origin);
  if (isMasked && isInRun()) mask(origin, value);
  return typeof value === 'number' ? value : decryptedSecret(value, origin);
}

/** Remembers the values that were decrypted for an inventory, for {@link maskLoadedValues} in later runs. */
export function keepLoadedValues(owner: object): void {
  loadedWith.set(owner, loaded());
}

export function maskLoadedValues(owner: object): void {
  loadedWith.get(owner)?.forEach(mask);
}

function mask(origin: Origin, value: string | number): void {
  if (typeof value === 'number') recordPlainValue(String(value), origin);
  else announce(value);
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
