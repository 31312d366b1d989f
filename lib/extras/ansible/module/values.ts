import { refuseDeep } from '../../../util/limits.ts';
import { restoredSecret } from '../../../util/secrets/decrypted-secret.ts';
import { Secret } from '../../../util/secrets/secret.ts';
import { Script } from '../../../util/sh.ts';
import { UnsetValue } from '../../../util/unset-value.ts';

type Path = readonly (string | number)[];

/** A value as data for JSON, with `null` in place of its secrets. */
export interface Separated {
  readonly data: object;
  readonly secrets: readonly { readonly path: Path; readonly secret: Secret }[];
}

/** Takes the secrets out of a value. Keys with `undefined` are left out. @throws Error for what JSON would change */
export function separate(given: object): Separated {
  const secrets: Separated['secrets'][number][] = [];
  const copy = (written: unknown, path: Path): unknown => {
    const value = restoredSecret(written);
    const name = path.join('.').replace(/^args\./, '');
    if (value === undefined) throw new UnsetValue(`the item ${name}`);
    if (value === null || ['string', 'boolean'].includes(typeof value) || Number.isFinite(value))
      return value;
    if (value instanceof Secret) {
      secrets.push({ path, secret: value });
      return null;
    }
    refuseDeep(path.length, 'the arguments');
    if (Array.isArray(value)) return Array.from(value, (item, i) => copy(item, [...path, i]));
    const kind =
      value instanceof Script ? 'Script' : Object.prototype.toString.call(value).slice('[object '.length, -1);
    if (kind !== 'Object')
      throw new Error(
        `${name} is ${kind === 'Number' ? value : `a ${kind}`}: convert it to a string, a number, an array or a plain object`,
      );
    const set = Object.entries(value).filter(([, item]) => item !== undefined);
    return Object.fromEntries(set.map(([key, item]) => [key, copy(item, [...path, key])]));
  };
  return { data: copy(given, []) as object, secrets };
}
