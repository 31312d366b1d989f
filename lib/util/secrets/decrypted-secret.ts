import { sharedValue } from '../shared.ts';
import { type Origin, searchedOrigin, UNKNOWN_ORIGIN } from './origin.ts';
import { findOrigin, isUntypedValue } from './plain-values.ts';
import { ComposedSecret, Secret } from './secret.ts';

const decrypted = sharedValue('decrypted-secrets.1', () => ({
  secrets: new WeakSet<object>(),
  hasAny: false,
}));
const origins = sharedValue('secret-origins.1', () => new WeakMap<object, Origin | undefined>());
const names = sharedValue('secret-names.1', () => new WeakMap<object, string>());

/**
 * A string that is secret only because its whole file is encrypted, or the result of a template that uses no other secrets. Nobody
 * has marked it as a secret, so it must have the same effect on a host as the string in a plain file.
 */
export function decryptedSecret(value: string | Secret, origin?: Origin): Secret {
  const made = typeof value === 'string' ? new Secret(value) : value;
  decrypted.secrets.add(made);
  origins.set(made, origin);
  decrypted.hasAny = true;
  return made;
}

/** Whether {@link decryptedSecret} has made the value. */
export function isDecrypted(value: unknown): boolean {
  return typeof value === 'object' && value !== null && decrypted.secrets.has(value);
}

/** The variable that a {@link decryptedSecret} comes from. */
export function originOf(value: unknown): Origin {
  return origins.get(Object(value)) ?? UNKNOWN_ORIGIN;
}

/** Records the variable that holds a secret, so that warnings can name it. */
export function namedSecret(value: Secret, name: string): Secret {
  if (!names.get(value)) names.set(value, name);
  return value;
}

/** The origin of any secret, also of a marked one. */
export function secretOrigin(value: Secret): Origin {
  return isDecrypted(value) ? originOf(value) : { name: nameOf(value), isCredential: true, isMarked: true };
}

function nameOf(value: unknown): string {
  if (typeof value === 'string') return findOrigin(value)?.name ?? '';
  if (!(value instanceof Secret)) return '';
  return (
    names.get(value) || originOf(value).name || ComposedSecret.partsOf(value)?.map(nameOf).find(Boolean) || ''
  );
}

/** Whether this process has read a string from an encrypted file. */
export function hasDecryptedSecrets(): boolean {
  return decrypted.hasAny;
}

/** The string of a {@link decryptedSecret}; any other value unchanged. */
export function decryptedValue<T>(value: T): T | string {
  return value instanceof Secret && isDecrypted(value) ? value.reveal() : value;
}

/** The secret for an untyped string of an encrypted file that code passes on; any other value unchanged. */
export function restoredSecret<T>(value: T): T | Secret {
  if (!isUntypedValue(value)) return value;
  return decryptedSecret(value, findOrigin(value) ?? searchedOrigin(UNKNOWN_ORIGIN, value));
}
