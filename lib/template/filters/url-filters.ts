import { inputError } from '../../util/errors.ts';
import type { Operation } from '../operations.ts';
import { entriesOf, isMap, itemsOf, text } from '../values.ts';

/** Filters for URLs, by name. */
export const urlFilters: Readonly<Record<string, Operation>> = {
  urlencode: ['', (value) => urlEncode(value)],
  urldecode: ['', (value) => urlDecode(text(value).replaceAll('+', ' '))],
  urlsplit: ['query', (value, part = '') => urlPart(text(value), text(part))],
};

/** A text as a part of a path; a map or a list of pairs as a query. */
function urlEncode(value: unknown): string {
  const encoded = (part: unknown) =>
    encodeURIComponent(text(part)).replace(
      /[!'()*]/g,
      (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`,
    );
  if (!isMap(value) && !Array.isArray(value)) return encoded(value).replaceAll('%2F', '/');
  const pairs = isMap(value) ? entriesOf(value) : value.map(itemsOf);
  return pairs.map((pair) => pair.map(encoded).join('=').replaceAll('%20', '+')).join('&');
}

function urlDecode(value: string): string {
  return value.replace(/(?:%[\da-f]{2})+/gi, (bytes) =>
    Buffer.from(bytes.replaceAll('%', ''), 'hex').toString(),
  );
}

/** The parts of a URL with Python's names, or one of them. */
function urlPart(url: string, part: string): unknown {
  const [, scheme = '', netloc = '', path = '', query = '', fragment = ''] =
    /^(?:([a-z][a-z\d+.-]*):)?(?:\/\/([^/?#]*))?([^?#]*)(?:\?([^#]*))?(?:#(.*))?$/is.exec(url) ?? [];
  const [, user, host = ''] = /^(?:(.*)@)?(.*)$/s.exec(netloc) ?? [];
  const [, username = null, password = null] = /^([^:]*)(?::(.*))?$/s.exec(user ?? '') ?? [];
  const [, hostname = '', port] = /^(?:\[(?=.*\]))?([^\]:]*|.*(?=\]))\]?(?::(\d*))?$/s.exec(host) ?? [];
  const parts: Readonly<Record<string, unknown>> = {
    fragment,
    hostname: hostname === '' ? null : hostname.toLowerCase(),
    netloc,
    password,
    path,
    port: port ? Number(port) : null,
    query,
    scheme: scheme.toLowerCase(),
    username: user === undefined ? null : username,
  };
  if (part === '') return parts;
  if (Object.hasOwn(parts, part)) return parts[part];
  throw inputError(`a URL has no part "${part}"`, { next: `use one of ${Object.keys(parts).join(', ')}` });
}
