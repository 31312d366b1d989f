import { isDeepStrictEqual } from 'node:util';
import { type Change, Secret, secret } from '../../../../lib/index.ts';
import { withExactIntegers } from '../erlang/large-integers.ts';

/** Whether two JSON values are equal. Brokers return an empty object as an empty list, so these two are equal too. */
export function same(a: unknown, b: unknown): boolean {
  return a === b || isDeepStrictEqual(normalized(a), normalized(b));
}

function normalized(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(normalized);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value);
  return entries.length === 0
    ? []
    : Object.fromEntries(entries.map(([key, item]) => [key, normalized(item)]));
}

/** The differences between `now` and `want` in these parts. Parts missing in `want` are ignored. */
export function partsThatDiffer<T extends object>(
  now: T,
  want: Partial<T>,
  parts: readonly (keyof T & string)[],
): readonly Change[] {
  return parts.flatMap((part) =>
    want[part] === undefined || same(now[part], want[part])
      ? []
      : [{ what: part.replaceAll('_', ' '), from: shown(now[part]), to: shown(want[part]) }],
  );
}

const URI_PASSWORD = /(:\/\/[^\s/@:"]*:)[^\s@"]*@/g;
const SECRET_KEY = /passw|secret|token|credential/i;

/** A value as text, with the passwords in URIs and settings hidden. */
export function shown(value: unknown): string {
  const text = typeof value === 'string' ? value : withExactIntegers(JSON.stringify(hidden(value)));
  return text.replaceAll(URI_PASSWORD, '$1***@');
}

function hidden(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(hidden);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [
      key,
      SECRET_KEY.test(key) && item !== null ? '***' : hidden(item),
    ]),
  );
}

/** A value in which these passwords are Secrets, because a broker that refuses it quotes it. */
export function withSecrets(value: unknown, key = ''): unknown {
  if (typeof value === 'string') {
    const [, before, password = '', after = ''] = /^(.*?:\/\/[^/@:]*:)(.+)(@.*)$/.exec(value) ?? [];
    if (before !== undefined) return secret`${before}${secret(password)}${after}`;
    return SECRET_KEY.test(key) ? secret(value) : value;
  }
  if (Array.isArray(value)) return value.map((item) => withSecrets(item, key));
  if (typeof value !== 'object' || value === null || value instanceof Secret) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, withSecrets(item, name)]));
}

/** Sorted and without duplicates, for lists whose order has no meaning. */
export function sorted(items: readonly string[]): readonly string[] {
  return [...new Set(items)].sort();
}

/** Some brokers store the tags of a virtual host with each byte of UTF-8 as a character. This undoes it. */
export function asWritten(stored: string): string {
  const decoded = Buffer.from(stored, 'latin1').toString('utf8');
  return Buffer.from(decoded).toString('latin1') === stored ? decoded : stored;
}
