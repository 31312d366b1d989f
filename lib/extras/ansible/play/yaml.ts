import type { Written } from '../../../inventory/vars/as-written.ts';
import { announce, reveal, Secret } from '../../../util/secrets/secret.ts';

const JINJA = /\{[{%#]|^#jinja2:/;
/** What JSON leaves as it is, but YAML refuses or reads as a line break. */
const UNPRINTABLE = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;

/**
 * Writes values as YAML for Ansible. A secret that must be read from a source first becomes a
 * lookup of its number, so that it is read only if a task uses it.
 */
export class YamlWriter {
  readonly #numbers = new Map<Secret, number>();

  secret(number: number): Secret | undefined {
    return [...this.#numbers.keys()][number];
  }

  /** The template that reads a secret. */
  lookup(secret: Secret): string {
    const number = this.#numbers.getOrInsert(secret, this.#numbers.size);
    return `{{ lookup('ts_play_secret', ${number}) | string }}`;
  }

  /** The marker keeps Ansible from reading it as JSON. */
  document(value: Written): string {
    return `---\n${this.#text(value)}\n`;
  }

  #text(value: Written): string {
    if (typeof value === 'string') return `${JINJA.test(value) ? '!unsafe ' : ''}${quoted(value)}`;
    if (typeof value === 'number' && !Number.isSafeInteger(value)) return `!!float ${value}`;
    if (typeof value !== 'object' || value === null) return String(value);
    if (value instanceof Secret) {
      return value.constructor === Secret ? secretText(value.reveal()) : quoted(this.lookup(value));
    }
    if ('template' in value) return quoted(reveal(value.template));
    if ('spelt' in value) return value.spelt;
    if ('items' in value) return `[${value.items.map((item) => this.#text(item)).join(', ')}]`;
    const keyOf = (key: string | number) => (typeof key === 'number' ? key : quoted(key));
    return `{${value.pairs.map(([key, item]) => `${keyOf(key)}: ${this.#text(item)}`).join(', ')}}`;
  }
}

/** A map of the entries that have a value. */
export function mapOf(entries: Readonly<Record<string, Written | undefined>>): Written {
  return {
    pairs: Object.entries(entries).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])),
  };
}

/** `!unsafe` also keeps Ansible from converting a text that looks like a list or a map. */
function secretText(text: string): string {
  announce(text);
  return `${JINJA.test(text) || /^[[{]/.test(text) ? '!unsafe ' : ''}${quoted(text)}`;
}

function quoted(text: string): string {
  const escaped = (char: string) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return JSON.stringify(text).replaceAll(UNPRINTABLE, escaped);
}
