import { inputError } from '../../util/errors.ts';
import { spend } from '../budget.ts';
import { isMap, mapFrom, pairsOf, plain, text, toFloat, WholeFloat } from '../values.ts';
import { order } from './compare.ts';

interface Layout {
  /** Spaces for each level; without it everything is on one line. */
  readonly indent?: number | undefined;
  readonly isSorted?: boolean;
  readonly isAscii?: boolean;
  /** After an item, and after a key. */
  readonly separators?: readonly string[] | undefined;
}

/** JSON with the spaces of Python's `json.dumps`: `{"a": 1, "b": [1, 2]}`. */
export function toJson(value: unknown, layout: Layout = {}): string {
  return written(value, layout, '');
}

function written(given: unknown, layout: Layout, before: string): string {
  spend(before.length + (layout.separators?.join('').length ?? 0));
  if (given instanceof WholeFloat) return String(given);
  const value = plain(given);
  if (typeof value === 'string') return quoted(value, layout.isAscii ?? true);
  const isList = Array.isArray(value);
  if (!isList && !isMap(value)) return JSON.stringify(value) ?? 'null';
  const inner = before + ' '.repeat(layout.indent ?? 0);
  const [comma = layout.indent === undefined ? ', ' : ',', colon = ': '] = layout.separators ?? [];
  const items = isList
    ? value.map((item) => written(item, layout, inner))
    : sorted(pairsOf(value), layout).map(
        ([key, item]) =>
          `${quoted(String(plain(key)), layout.isAscii ?? true)}${colon}${written(item, layout, inner)}`,
      );
  const [open, close] = isList ? ['[', ']'] : ['{', '}'];
  if (items.length === 0 || layout.indent === undefined) return `${open}${items.join(comma)}${close}`;
  return `${open}\n${inner}${items.join(`${comma}\n${inner}`)}\n${before}${close}`;
}

function sorted(entries: readonly (readonly [unknown, unknown])[], { isSorted }: Layout) {
  return isSorted ? [...entries].sort(([a], [b]) => order(a, b)) : entries;
}

function quoted(value: string, isAscii: boolean): string {
  const json = JSON.stringify(value);
  if (!isAscii) return json;
  return json.replace(/[\x7f-\uffff]/g, (char) =>
    char === '\x7f' ? char : `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

const SCALAR = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?/g;

/** `JSON.parse` would move keys that are digits, and lose the fraction of `1.0`. So both become strings with a first letter. */
function marked(scalar: string): string {
  if (scalar.startsWith('"')) return `"s${scalar.slice(1)}`;
  return /[.e]/i.test(scalar) ? `"f${scalar}"` : scalar;
}

function unmarked(_key: string, value: unknown): unknown {
  if (typeof value === 'string')
    return value.startsWith('f') ? toFloat(Number(value.slice(1))) : value.slice(1);
  return isMap(value) ? mapFrom(Object.entries(value).map(([key, item]) => [key.slice(1), item])) : value;
}

/** @throws PlayError `input` if the text is not JSON */
export function fromJson(value: unknown): unknown {
  try {
    return JSON.parse(text(value).replace(SCALAR, marked), unmarked);
  } catch (error) {
    // The message would quote the text, which may be secret.
    if (!(error instanceof SyntaxError)) throw error;
    throw inputError('the string is not valid JSON');
  }
}
