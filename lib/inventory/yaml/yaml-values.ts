import {
  type Alias,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  type Node,
  type Scalar,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { mapFrom } from '../../template/values.ts';
import { inputError, type Place, PlayError } from '../../util/errors.ts';
import { LIMITS } from '../../util/limits.ts';
import { namedSecret } from '../../util/secrets/decrypted-secret.ts';
import type { Secret } from '../../util/secrets/secret.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { MAX_VALUES } from '../../util/yaml-limits.ts';
import { isSecretTag } from '../../vault/tags.ts';
import { type Entry, typedKey, type Value } from '../inventory.ts';
import { booleanOf, wordsOf } from '../vars/boolean-words.ts';
import { decryptedScalar, isPublicVar } from '../vars/decrypted-strings.ts';
import { placedParts } from '../vars/part-places.ts';
import { GROUPED, isSpecialNumber, markNumber } from '../vars/special-numbers.ts';
import { isTemplate, markTemplates } from '../vars/templates.ts';
import { duplicateKeys } from './duplicate-keys.ts';
import { nameIn, publicValue, secretValue, variableKeys } from './secret-values.ts';

/** An alias refers to the last anchor of its name before it. */
function aliasesIn(root: Node | null) {
  const anchors = new Map<string, Node>();
  const targets = new Map<Alias, Node | undefined>();
  visit(root, {
    Node(_, node) {
      if (isAlias(node)) targets.set(node, anchors.get(node.source));
      else if (node.anchor !== undefined) anchors.set(node.anchor, node);
    },
  });
  return { anchors, targets };
}

/** Converts YAML nodes to plain values; collects mistakes instead of stopping at the first. */
export class YamlValues {
  readonly mistakes: PlayError[] = [];
  /** The keys of each map that was created, in the order of the file; merged keys (`<<`) last. */
  readonly entries = new WeakMap<object, readonly Entry[]>();
  readonly #at: (offset: number) => Place;
  #aliases: ReturnType<typeof aliasesIn> | undefined;
  readonly #open = new Set<Node>();
  /** The keys of the maps around the value that is being read. */
  readonly #keys: string[] = [];
  #count = 0;
  /** The first template in the value that is being read. */
  #template: Place | undefined;
  /** Whether the value that is being read is marked `!unsafe`, Ansible's tag for literal text. */
  #literal = false;
  /** For lists and maps: see {@link Entry.words}. */
  readonly #words = new Map<Value, Value | undefined>();
  readonly #root: Node | null;
  readonly #isSecret: boolean;
  readonly #secrets = new Map<Node, Secret>();

  /** @param isSecret the file was encrypted as a whole: all strings in it are secrets */
  constructor(root: Node | null, at: (offset: number) => Place, isSecret = false) {
    this.#at = at;
    this.#root = root;
    this.#isSecret = isSecret;
  }

  /** The value of a node; null where a mistake was found. */
  read(node: Node | null | undefined): Value {
    this.#count += 1;
    if (this.#count > MAX_VALUES) {
      throw inputError(`the file expands to more than ${MAX_VALUES} values`, {
        where: this.#place(node),
        why: 'its aliases refer to values that contain further aliases',
      });
    }
    if (node === null || node === undefined) return null;
    if (isAlias(node)) return this.#alias(node);
    if (isSecretTag(node.tag)) return this.#secret(node, node.tag);
    if (node.tag !== undefined && !/^(?:!|!unsafe|tag:yaml\.org,2002:\w+)$/.test(node.tag)) {
      return this.#mistake(node, `unknown tag ${node.tag}`, {
        next: 'remove it; the supported tags are !unsafe and the standard YAML tags, such as !!str',
      });
    }
    const within = this.#literal;
    if (node.tag === '!unsafe') this.#literal = true;
    try {
      return isScalar(node) ? this.#scalar(node) : this.#collection(node);
    } finally {
      this.#literal = within;
    }
  }

  /** An alias of a secret is the same secret: it is decrypted once. */
  #secret(node: Node, tag: string): Value {
    try {
      const made = this.#secrets.get(node) ?? secretValue(node, tag, this.#place(node), node === this.#root);
      this.#secrets.set(node, made);
      const keys = variableKeys(this.#keys);
      return isPublicVar(keys) ? publicValue(made) : namedSecret(made, keys.join('.'));
    } catch (error) {
      if (!(error instanceof PlayError)) throw error;
      this.mistakes.push(error);
      return null;
    }
  }

  #collection(node: YAMLMap | YAMLSeq): Value {
    if (this.#open.has(node)) return this.#mistake(node, 'a value contains itself through an alias');
    if (this.#open.size >= LIMITS.nesting)
      return this.#mistake(node, `the YAML is nested too deeply: more than ${LIMITS.nesting} levels`);
    this.#open.add(node);
    try {
      return isMap(node) ? this.#map(node) : this.#list(node);
    } finally {
      this.#open.delete(node);
    }
  }

  #list(node: YAMLSeq): Value {
    const items = node.items.map((item) => this.#readWithTemplate(item as Node | null));
    const list = items.map(({ value }) => value);
    placedParts.set(
      list,
      node.items.map((item) => ({ place: this.#place(item as Node | null) })),
    );
    this.#words.set(list, wordsOf(items));
    return markTemplates(list, items);
  }

  /** A value, and where the first template in it is. */
  #readWithTemplate(node: Node | null): Pick<Entry, 'value' | 'template' | 'words'> {
    const before = this.#template;
    this.#template = undefined;
    const value = this.read(node);
    const template = this.#template;
    this.#template = before ?? template;
    const words = typeof value === 'boolean' ? booleanWord(this.#resolve(node)) : this.#words.get(value);
    return { value, template, words };
  }

  #targetOf(alias: Alias): Node | undefined {
    this.#aliases ??= aliasesIn(this.#root);
    return this.#aliases.targets.get(alias);
  }

  #alias(alias: Alias): Value {
    const target = this.#targetOf(alias);
    if (target !== undefined) return this.read(target);
    return this.#mistake(alias, `no anchor &${alias.source} before the alias *${alias.source}`, {
      next:
        didYouMean(alias.source, this.#aliases?.anchors.keys() ?? []) ??
        'write a value that begins with * in quotes',
    });
  }

  #scalar(node: Scalar): Value {
    const { source = '' } = node;
    // The parser accepts !!float only for numbers with a point.
    const isFloat = node.tag === 'tag:yaml.org,2002:float' && /^[-+]?\d+$/.test(source);
    const value = isFloat ? Number(source) : (booleanOf(booleanWord(node) ?? '') ?? node.value);
    if (
      typeof value === 'number'
        ? isSpecialNumber(value, source, isFloat)
        : node.type === 'PLAIN' && !node.tag && GROUPED.test(source)
    )
      this.#template ??= markNumber(this.#place(node), source);
    else if (typeof value === 'string' && !this.#literal && isTemplate(value))
      this.#template ??= this.#place(node);
    if (typeof value === 'string') return this.#decrypted(value);
    if (typeof value === 'boolean' || value === null) return value;
    if (typeof value !== 'number') return source;
    if (!Number.isFinite(value)) {
      return this.#mistake(node, `${source} can't be represented in JSON`, { next: 'quote it' });
    }
    if (Number.isInteger(value) && !Number.isSafeInteger(value) && /^[-+]?\d+$/.test(source)) {
      return this.#mistake(node, 'a whole number is too large to be represented exactly', {
        next: 'quote it',
      });
    }
    return this.#decrypted(value);
  }

  #decrypted(value: string | number): Value {
    return this.#isSecret ? decryptedScalar(value, variableKeys(this.#keys)) : value;
  }

  #map(node: YAMLMap): Value {
    const entries = new Map<string, Entry>();
    const merged: Node[] = [];
    for (const pair of node.items) {
      const key = this.#resolve(pair.key as Node | null);
      const value = pair.value as Node | null;
      if (isScalar(key) && isMergeKey(key)) {
        if (value !== null) merged.push(value);
        continue;
      }
      if (key !== null && !isScalar(key)) {
        const isTemplate = isMap(key) && node.flow === true;
        if (isTemplate) {
          this.#mistake(node, 'a value that begins with {{ is not in quotes', {
            next: 'write the whole value in quotes: name: "{{ … }}"',
          });
        } else this.#mistake(key, 'a key is a map or a list', { next: 'write a name before the colon' });
        continue;
      }
      const named = keyText(key);
      this.#keys.push(named.key);
      const read = this.#readWithTemplate(value);
      // Spreading these objects would take longer than parsing them.
      const entry = {
        key: named.key,
        isString: named.isString,
        value: (this.#isSecret ? nameIn(key, value).value : undefined) ?? read.value,
        template: read.template,
        words: read.words,
        place: this.#place(pair.key as Node | null),
      };
      this.#keys.pop();
      const first = entries.get(entry.key);
      if (first === undefined || duplicateKeys().areAllowed) entries.set(entry.key, entry);
      else this.#duplicate(entry, first);
    }
    for (const source of merged) this.#merge(source, entries);
    const all = [...entries.values()];
    const map = mapFrom(all.map((entry) => [typedKey(entry), entry.value]));
    this.entries.set(map, all);
    placedParts.set(map, all);
    this.#words.set(map, wordsOf(all));
    return markTemplates(map, all);
  }

  #duplicate(entry: Entry, first: Entry): void {
    this.mistakes.push(
      inputError(`the key "${entry.key}" appears twice in one map`, {
        where: entry.place,
        why: `it first appears in line ${first.place.line}`,
        next: 'keep one of them',
      }),
    );
  }

  /** A key of the map itself overrides a merged one, and the first of several merged maps overrides the later ones. */
  #merge(source: Node, into: Map<string, Entry>): void {
    const node = this.#resolve(source);
    for (const part of isSeq(node) ? node.items : [source]) {
      const before = this.#template;
      const mistakes = this.mistakes.length;
      const value = this.read(part as Node | null);
      // Only the templates of entries that are not replaced count.
      this.#template = before;
      const entries = value !== null && typeof value === 'object' ? this.entries.get(value) : undefined;
      if (entries === undefined && this.mistakes.length === mistakes) {
        this.#mistake(
          source,
          'the merge key << takes a map, an alias of a map, or a list of maps and aliases',
        );
      }
      for (const entry of entries ?? []) {
        if (into.has(entry.key)) continue;
        into.set(entry.key, entry);
        this.#template ??= entry.template;
      }
    }
  }

  #resolve(node: Node | null): Node | null {
    return isAlias(node) ? (this.#targetOf(node) ?? node) : node;
  }

  #place(node: Node | null | undefined): Place {
    return this.#at(node?.range?.[0] ?? 0);
  }

  #mistake(node: Node, what: string, rest: { why?: string; next?: string | undefined } = {}): null {
    this.mistakes.push(inputError(what, { where: this.#place(node), ...rest }));
    return null;
  }
}

/** The text of a node that is a boolean only in YAML 1.1, such as `no`. */
function booleanWord(node: Node | null): string | undefined {
  if (!isScalar(node) || booleanOf(node.source ?? '') === undefined) return undefined;
  const isBoolean = node.tag === undefined ? node.type === 'PLAIN' : node.tag === 'tag:yaml.org,2002:bool';
  return isBoolean ? node.source : undefined;
}

function isMergeKey(key: Scalar): boolean {
  return typeof key.value === 'symbol' && key.value.description === '<<';
}

function keyText(key: Scalar | null): { key: string; isString: boolean } {
  if (typeof key?.value === 'string') return { key: key.value, isString: true };
  return { key: key?.source ?? '', isString: false };
}
