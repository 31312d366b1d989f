import type { InventoryHost, Value } from '../inventory/inventory.ts';
import { inputError, type PlayError } from '../util/errors.ts';
import { Secret } from '../util/secrets/secret.ts';
import { splitWords } from './ssh/config/words.ts';

/**
 * Reads the connection variables of one host. Each method takes all names of a setting: the last one that is set wins,
 * as in Ansible. A variable that is missing, null or empty is not set. Errors are PlayErrors of kind `input` with the
 * place of the variable.
 */
export class VarReader {
  readonly host: InventoryHost;
  readonly #options: Readonly<Record<string, unknown>>;

  /** @param options by variable, what the command line or the play sets: it hides a default from `ansible.cfg` */
  constructor(host: InventoryHost, options: Readonly<Record<string, unknown>> = {}) {
    this.#options = options;
    this.host = host;
  }

  /** A string or a number, as a string. @throws PlayError `input` for anything else */
  text(names: readonly string[]): string | undefined {
    const name = this.nameOf(names);
    if (name === undefined) return undefined;
    const value = this.#word(name) ?? this.#valueOf(name);
    if (typeof value === 'number') return String(value);
    if (typeof value !== 'string') throw this.wrong(name, `${name} must be a string, not ${kindOf(value)}`);
    return value;
  }

  /** The words of a command line, such as options for a program. @throws PlayError `input` for an open quote */
  words(names: readonly string[]): readonly string[] {
    const name = this.nameOf(names);
    const text = this.text(names);
    if (name === undefined || text === undefined) return [];
    try {
      return splitWords(text);
    } catch {
      throw this.wrong(name, `a quote is not closed in ${name}`);
    }
  }

  /** The same as `text` for a secret. */
  secret(names: readonly string[]): Secret | undefined {
    const name = this.nameOf(names);
    if (name === undefined) return undefined;
    const value: unknown = this.#word(name) ?? this.host.vars[name];
    if (value instanceof Secret) {
      // A value that can't be decrypted is an error before the connection, not during the login.
      value.reveal();
      return value;
    }
    if (typeof value === 'string' || typeof value === 'number') return new Secret(String(value));
    throw this.wrong(name, `${name} must be a string`);
  }

  /** A whole number within limits, also as a string. @throws PlayError `input` */
  whole(names: readonly string[], least: number, most: number): number | undefined {
    const name = this.nameOf(names);
    if (name === undefined) return undefined;
    const value = this.#valueOf(name);
    // `-e name=value` always gives a string.
    const number = typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value;
    if (typeof number === 'number' && Number.isInteger(number) && number >= least && number <= most)
      return number;
    throw this.wrong(
      name,
      `${name} must be a whole number from ${least} to ${most}, not ${JSON.stringify(this.host.vars[name])}`,
    );
  }

  /** True or false, also as `yes` or `no` and the like, as in Ansible. @throws PlayError `input` */
  flag(names: readonly string[]): boolean | undefined {
    const name = this.nameOf(names);
    if (name === undefined) return undefined;
    const value = this.#valueOf(name);
    if (value === true || /^(true|yes|on|1)$/i.test(String(value))) return true;
    if (value === false || /^(false|no|off|0)$/i.test(String(value))) return false;
    throw this.wrong(name, `${name} must be true or false`);
  }

  /** The last of these names that is set; `undefined` when none is. */
  nameOf(names: readonly string[]): string | undefined {
    const isSet = (value: Value | undefined) => value !== undefined && value !== null && value !== '';
    const isHidden = (name: string) => this.#options[name] !== undefined && this.host.isDefault?.(name);
    return names.findLast((name) => isSet(this.host.vars[name]) && !isHidden(name));
  }

  /** The text of an unquoted `no` and the like. */
  #word(name: string): Value | undefined {
    return typeof this.host.vars[name] === 'boolean' ? this.host.words?.()[name] : undefined;
  }

  /** The value in plain text: an address or a port may be encrypted, too. */
  #valueOf(name: string): Value | undefined {
    const value = this.host.vars[name];
    return value instanceof Secret ? value.reveal() : value;
  }

  /** An error with the place of a variable. Without advice of its own, it suggests the default. */
  wrong(name: string, what: string, next = `correct ${name}, or remove it to use the default`): PlayError {
    return inputError(what, { where: { host: this.host.name, ...this.host.place(name) }, next });
  }
}

function kindOf(value: Value | undefined): string {
  if (Array.isArray(value)) return 'a list';
  return value !== null && typeof value === 'object' ? 'a map' : String(value);
}
