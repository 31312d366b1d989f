import { isMap, mapFrom, pairsOf } from '../../template/values.ts';
import { decryptedSecret } from '../../util/secrets/decrypted-secret.ts';
import type { Value } from '../inventory.ts';

/** A value of an encrypted file, with secrets for its strings at any depth. @param isKept selects strings that stay as they are */
export function withDecryptedStrings(value: Value, isKept: (text: string) => boolean = () => false): Value {
  if (typeof value === 'string') return value === '' || isKept(value) ? value : decryptedSecret(value);
  if (Array.isArray(value)) return value.map((item) => withDecryptedStrings(item, isKept));
  if (!isMap(value)) return value;
  return mapFrom(pairsOf(value).map(([key, item]) => [key, withDecryptedStrings(item as Value, isKept)]));
}
