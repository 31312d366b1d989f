import { parseDocument, type ScalarTag } from 'yaml';
import { inputError } from '../../util/errors.ts';
import { checkYamlLimits } from '../../util/yaml-limits.ts';
import { isMap, mapFrom, pairsOf, plain, text, WholeFloat } from '../values.ts';
import { order } from './compare.ts';
import { YamlLines } from './yaml-lines.ts';
import { needsQuotes, wordValue } from './yaml-words.ts';

export interface YamlLayout {
  /** Spaces for each level. */
  readonly indent: number;
  /** The column after which a long text continues on the next line. */
  readonly width: number;
  readonly isSorted: boolean;
  /** Whether it begins with `---`. */
  readonly hasStart: boolean;
  /** Whether lists and maps have brackets; `undefined` for only those that contain no others. */
  readonly hasBrackets: boolean | undefined;
}

/** A key that is longer, or that has several lines, begins with a question mark. */
const LONGEST_KEY = 128;

/** YAML 1.1 with the layout of Ansible's `to_yaml`. A list or a map that occurs twice is written twice, not as an alias. */
export function toYaml(value: unknown, layout: YamlLayout): string {
  const indent = layout.indent < 2 || layout.indent > 9 ? 2 : layout.indent;
  const width = layout.width < 0 ? Number.POSITIVE_INFINITY : layout.width;
  const writer = new Writer({ ...layout, indent, width: width <= indent * 2 ? 80 : width });
  return writer.document(value);
}

class Writer {
  readonly #layout: YamlLayout;
  readonly #lines: YamlLines;

  constructor(layout: YamlLayout) {
    this.#layout = layout;
    this.#lines = new YamlLines(layout.width);
  }

  document(value: unknown): string {
    if (this.#layout.hasStart) this.#lines.mark('---');
    this.#value(value, undefined, false);
    return `${this.#lines.text}\n`;
  }

  /** @param indent of the list or map that contains the value; the whole document has none */
  #value(given: unknown, indent: number | undefined, isInMap: boolean): void {
    const value = plain(given);
    const inner = (indent ?? 0) + this.#layout.indent;
    const block = indent === undefined ? 0 : inner;
    const parts = partsOf(value);
    if (parts === undefined) this.#scalar(given, inner, false, false);
    else if (parts.length === 0 || (this.#layout.hasBrackets ?? parts.every(isScalar)))
      this.#inBrackets(value, inner);
    else if (isMap(value)) this.#map(this.#entries(value), block);
    // The dashes of a list are below its key, unless the list begins on the line of the dash before it.
    else this.#list(parts, isInMap && !this.#lines.isIndented ? (indent ?? 0) : block);
  }

  #list(items: readonly unknown[], indent: number): void {
    for (const item of items) {
      this.#lines.newLine(indent);
      this.#lines.mark('-', { needsSpace: true, isIndentation: true });
      this.#value(item, indent, false);
    }
  }

  #map(entries: readonly (readonly [unknown, unknown])[], indent: number): void {
    for (const [key, value] of entries) {
      this.#lines.newLine(indent);
      if (isSimpleKey(text(key))) {
        this.#scalar(key, indent + this.#layout.indent, true, false);
        this.#lines.mark(':');
      } else {
        this.#lines.mark('?', { needsSpace: true, isIndentation: true });
        this.#scalar(key, indent + this.#layout.indent, false, false);
        this.#lines.newLine(indent);
        this.#lines.mark(':', { needsSpace: true, isIndentation: true });
      }
      this.#value(value, indent, true);
    }
  }

  /** `[a, b]` or `{a: 1}`, within which everything has brackets. */
  #inBrackets(given: unknown, indent: number): void {
    const value = plain(given);
    const inner = indent + this.#layout.indent;
    if (isScalar(value)) {
      this.#scalar(given, indent, false, true);
      return;
    }
    const [open, close] = isMap(value) ? ['{', '}'] : ['[', ']'];
    this.#lines.mark(open, { needsSpace: true, isSpace: true });
    const entries = isMap(value)
      ? this.#entries(value)
      : (partsOf(value) ?? []).map((item) => [undefined, item] as const);
    for (const [i, [key, item]] of entries.entries()) {
      if (i > 0) this.#lines.mark(',');
      if (this.#lines.isFull) this.#lines.newLine(indent);
      if (key !== undefined) this.#keyInBrackets(key, indent);
      this.#inBrackets(item, inner);
    }
    this.#lines.mark(close);
  }

  #keyInBrackets(key: unknown, indent: number): void {
    const isSimple = isSimpleKey(text(key));
    if (!isSimple) this.#lines.mark('?', { needsSpace: true });
    this.#scalar(key, indent + this.#layout.indent, isSimple, true);
    if (!isSimple && this.#lines.isFull) this.#lines.newLine(indent);
    this.#lines.mark(':', { needsSpace: !isSimple });
  }

  #scalar(given: unknown, indent: number, isKey: boolean, isFlow: boolean): void {
    const value = plain(given);
    const isText = typeof value === 'string';
    const written = isText ? value : word(given);
    this.#lines.scalar(written, { indent, isKey, isFlow, isPlain: !isText || !needsQuotes(value) });
  }

  #entries(map: Parameters<typeof pairsOf>[0]): readonly (readonly [unknown, unknown])[] {
    const entries = pairsOf(map);
    return this.#layout.isSorted && new Set(entries.map(([key]) => typeof key)).size === 1
      ? [...entries].sort(([a], [b]) => order(a, b))
      : entries;
  }
}

/** The items of a list, the keys and values of a map; `undefined` for other values. */
function partsOf(value: unknown): readonly unknown[] | undefined {
  if (Array.isArray(value)) return value;
  return isMap(value) ? pairsOf(value).map(([, item]) => item) : undefined;
}

function isScalar(value: unknown): boolean {
  return partsOf(plain(value)) === undefined;
}

function isSimpleKey(key: string): boolean {
  return Buffer.byteLength(key) <= LONGEST_KEY && !/[\n\x85\u2028\u2029]/.test(key);
}

/** A number, a boolean or none. */
function word(value: unknown): string {
  const written = value instanceof WholeFloat ? text(value) : String(plain(value));
  return written.replace(/^(-?\d+)e/, '$1.0e').replace(/e-(\d)$/, 'e-0$1');
}

/** Makes the `yaml` package read words without quotes as Ansible does. */
const WORDS: ScalarTag = {
  tag: 'tag:yaml.org,2002:str',
  default: true,
  test: /^/,
  resolve: (written) => wordValue(written),
};

/**
 * The value of a text in YAML 1.1, which Ansible uses: `yes` is true, and 0644 is an octal number. Other values than
 * texts stay as they are.
 * @throws PlayError `input` if the text is not YAML
 */
export function fromYaml(value: unknown): unknown {
  const written = plain(value);
  if (typeof written !== 'string') return value;
  checkYamlLimits(written);
  const document = parseDocument(written, {
    schema: 'failsafe',
    customTags: (tags) => [...tags, WORDS],
    merge: true,
    uniqueKeys: false,
  });
  // The messages would quote the text, which may be secret.
  if (document.errors.length + document.warnings.length > 0) throw inputError('the string is not valid YAML');
  return withMaps(document.toJS({ mapAsMap: true }) ?? null);
}

function withMaps(value: unknown): unknown {
  if (value instanceof Map) return mapFrom([...value].map(([key, item]) => [key, withMaps(item)]));
  return Array.isArray(value) ? value.map(withMaps) : value;
}
