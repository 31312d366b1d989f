import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { inputError } from '../../util/errors.ts';
import { expandHome } from '../../util/files/home.ts';
import { bytesOf, textOf } from '../../util/text/bytes.ts';
import { lettersOf, reserve } from '../budget.ts';
import type { Arguments, Operation } from '../operations.ts';
import { format } from '../python/arithmetic.ts';
import { regexFlags, replaceAll, searchAll, searchFirst } from '../python/regex.ts';
import { itemsOf, numberOf, text } from '../values.ts';

/** The namespace of Ansible's filter `to_uuid`. */
const ANSIBLE = '361E6D51-FAEC-444A-9079-341386DA8E2E';

/** Filters for strings, by name. */
export const textFilters: Readonly<Record<string, Operation>> = {
  lower: ['', (value) => text(value).toLowerCase()],
  upper: ['', (value) => text(value).toUpperCase()],
  capitalize: ['', (value) => capitalize(text(value))],
  title: ['', (value) => text(value).replace(/[^\s\-([{<]+/g, capitalize)],
  trim: ['chars', (value, chars) => strip(text(value), chars)],
  replace: ['old new count', replaceText],
  string: ['', (value) => text(value)],
  split: ['sep maxsplit', (value, separator, most) => split(text(value), separator, most)],
  regex_replace: [
    'pattern replacement ignorecase multiline',
    (value, pattern, replacement = '', ignoreCase = false, multiline = false) =>
      replaceAll(text(value), text(pattern), text(replacement), regexFlags(ignoreCase, multiline)),
  ],
  regex_findall: [
    'regex multiline ignorecase',
    (value, pattern, multiline = false, ignoreCase = false) =>
      searchAll(text(value), text(pattern), regexFlags(ignoreCase, multiline)),
  ],
  regex_search: [
    'regex group1 group2 group3 ignorecase multiline',
    (value, pattern, one, two, three, ignoreCase = false, multiline = false) => {
      const groups = [one, two, three].filter((group) => group !== undefined).map(text);
      return searchFirst(text(value), text(pattern), groups, regexFlags(ignoreCase, multiline));
    },
  ],
  regex_escape: ['re_type', (value, type = 'python') => escapeRegex(text(value), text(type))],
  quote: ['', (value) => (value === null ? "''" : quoted(text(value)))],
  b64encode: ['encoding', (value, encoding) => encode(text(value), charset(encoding)).toString('base64')],
  b64decode: ['encoding', (value, encoding) => decode(Buffer.from(text(value), 'base64'), charset(encoding))],
  hash: ['hashtype', (value, type = 'sha1') => hash(text(value), text(type))],
  to_uuid: ['namespace', (value, namespace = ANSIBLE) => uuid(text(value), text(namespace))],
  checksum: ['', (value) => hash(text(value), 'sha1')],
  sha1: ['', (value) => hash(text(value), 'sha1')],
  md5: ['', (value) => hash(text(value), 'md5')],
  format: [
    '*',
    (value, args) => {
      const { positional, named } = args as Arguments;
      return format(text(value), named.size > 0 ? [Object.fromEntries(named)] : positional);
    },
  ],
  safe: ['', text],
  escape: ['', escapeHtml],
  e: ['', escapeHtml],
  normpath: ['', (value) => posix.normalize(text(value)).replace(/(?<=.)\/$/, '')],
  relpath: ['start', (value, start = '.') => posix.relative(text(start), text(value)) || '.'],
  basename: ['', (value) => text(value).replace(/^.*\//s, '')],
  dirname: ['', (value) => dirname(text(value))],
  splitext: ['', (value) => splitExtension(text(value))],
  expanduser: ['', (value) => expandHome(text(value))],
  path_join: ['', (value) => joinPaths(typeof value === 'string' ? [value] : itemsOf(value).map(text))],
};

function escapeHtml(value: unknown): string {
  const names: Readonly<Record<string, string>> = { '&': 'amp', '<': 'lt', '>': 'gt' };
  return text(value).replace(/[&<>'"]/g, (char) => `&${names[char] ?? `#${char.charCodeAt(0)}`};`);
}

/** Python's `splitlines`. */
export function splitLines(value: string, keepsEnds = false): readonly string[] {
  const lines = value.match(/[^\r\n]*(?:\r\n?|\n)|[^\r\n]+/g) ?? [];
  return keepsEnds ? [...lines] : lines.map((line) => line.replace(/[\r\n]+/, ''));
}

export function capitalize(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1).toLowerCase();
}

/** Removes white space, or the given characters, at both ends or at one. */
export function strip(value: string, chars: unknown, side: 'both' | 'start' | 'end' = 'both'): string {
  if (chars === undefined || chars === null)
    return side === 'both' ? value.trim() : side === 'start' ? value.trimStart() : value.trimEnd();
  const set = new Set(text(chars));
  const letters = lettersOf(value);
  const isRemoved = (letter: string) => set.has(letter);
  const first = side === 'end' ? 0 : letters.findIndex((letter) => !isRemoved(letter));
  if (first < 0) return '';
  const last = side === 'start' ? letters.length - 1 : letters.findLastIndex((letter) => !isRemoved(letter));
  return letters.slice(first, last + 1).join('');
}

/** Replaces the first `count` occurrences; all if it is negative. */
export function replaceText(
  given: unknown,
  search: unknown,
  replacement: unknown,
  most: unknown = -1,
): string {
  const [value, old, by, count] = [text(given), text(search), text(replacement), numberOf(most)];
  const found = old === '' ? lettersOf(value).length + 1 : value.split(old).length - 1;
  reserve((count < 0 ? found : Math.min(found, count)) * by.length);
  if (count < 0) return value.replaceAll(old, () => by);
  if (old === '') {
    const letters = [...value];
    const inserted = letters.slice(0, count).map((letter) => by + letter);
    return inserted.join('') + letters.slice(count).join('') + (count > letters.length ? by : '');
  }
  const parts = value.split(old);
  return [parts.slice(0, count + 1).join(by), ...parts.slice(count + 1)].join(old);
}

/** Python's `split`: at white space without a separator. */
export function split(value: string, separator: unknown, most: unknown): readonly string[] {
  const limit = most === undefined ? -1 : numberOf(most);
  if (separator === undefined || separator === null) {
    const words = value.trim().split(/\s+/).filter(Boolean);
    if (limit < 0 || words.length <= limit) return words;
    const rest = new RegExp(`^\\s*(?:\\S+\\s+){${limit}}`).exec(value)?.[0].length ?? 0;
    return [...words.slice(0, limit), value.slice(rest)];
  }
  const mark = text(separator);
  if (mark === '') throw inputError('the separator of "split" is empty');
  const parts = value.split(mark);
  return limit < 0 || parts.length <= limit + 1
    ? parts
    : [...parts.slice(0, limit), parts.slice(limit).join(mark)];
}

function escapeRegex(value: string, type: string): string {
  if (type === 'python') return value.replace(/[-\\^$.*+?()[\]{}|#&~\s]/g, '\\$&');
  if (type === 'posix_basic') return value.replace(/[\].[^$*\\]/g, '\\$&');
  throw inputError(`"regex_escape" has no type "${type}"`, { next: 'use python or posix_basic' });
}

/** As Python's `shlex.quote`: a text without special characters stays as it is. */
function quoted(value: string): string {
  return /^[\w@%+=:,./-]+$/.test(value) ? value : `'${value.replaceAll("'", `'"'"'`)}'`;
}

function charset(encoding: unknown = 'utf-8'): BufferEncoding {
  const name = text(encoding).toLowerCase();
  if (Buffer.isEncoding(name)) return name;
  throw inputError(`unknown encoding "${name}"`);
}

function encode(value: string, encoding: BufferEncoding): Buffer {
  return /^utf-?8$/.test(encoding) ? bytesOf(value) : Buffer.from(value, encoding);
}

/** Keeps bytes that are not valid UTF-8, like Python's `surrogateescape`. */
function decode(bytes: Buffer, encoding: BufferEncoding): string {
  return /^utf-?8$/.test(encoding) ? textOf(bytes) : bytes.toString(encoding);
}

function hash(value: string, type: string): string {
  try {
    return createHash(type).update(bytesOf(value)).digest('hex');
  } catch {
    throw inputError(`unknown hash "${type}"`, { next: 'use sha256, sha512, sha1 or md5' });
  }
}

/** A UUID of version 5, which depends only on the text. */
function uuid(value: string, namespace: string): string {
  const space = Buffer.from(namespace.replaceAll('-', ''), 'hex');
  if (space.length !== 16) throw inputError(`"${namespace}" is not a UUID`);
  const bytes = createHash('sha1').update(space).update(value).digest().subarray(0, 16);
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x50, 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

function dirname(path: string): string {
  const folder = path.slice(0, path.lastIndexOf('/') + 1);
  return /^\/*$/.test(folder) ? folder : folder.replace(/\/+$/, '');
}

function splitExtension(path: string): readonly string[] {
  const extension = posix.extname(path);
  return [path.slice(0, path.length - extension.length), extension];
}

/** An absolute path replaces those before it. */
function joinPaths(paths: readonly string[]): string {
  return paths.reduce((joined, path) => {
    if (path.startsWith('/') || joined === '') return path;
    return joined.endsWith('/') ? joined + path : `${joined}/${path}`;
  }, '');
}
