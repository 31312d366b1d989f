// Variables and task functions are synchronous, and facts need a round trip. So such code is attempted without the facts, and
// again when those that it asked for were read.

import { undefinedError } from '../../template/errors.ts';
import { Undefined } from '../../template/values.ts';
import { inputError } from '../../util/errors.ts';
import { inventoryOption } from '../../util/inventory-option.ts';
import { perRun } from '../../util/run-scope.ts';

/** The facts of one host. */
export interface Gathered {
  /** By Ansible's names, without their prefix. */
  readonly ansible: Readonly<Record<string, unknown>>;
  /** Its `HostFacts`. */
  readonly typed: unknown;
}

/** By host; null for one that could not be read. */
export type KnownFacts = ReadonlyMap<string, Gathered | null>;

/** While facts of hosts are `missing`, the value is a guess; there is none if the code has failed. */
export type Attempt<T> =
  | { readonly missing?: undefined; readonly value: T }
  | { readonly missing: ReadonlySet<string>; readonly value?: T };

const NEXT = 'use it in a template, in the tasks of a play, or in a step of a role';

class FactBook {
  /** Changes whenever a value that uses facts may change. */
  version = 0;
  /** Increases whenever facts are used. */
  reads = 0;
  /** The hosts whose facts were missing outside of an attempt, in order. */
  readonly refused: string[] = [];
  /** The hosts whose facts were used although they could not be read, in order. */
  readonly unreadable: string[] = [];
  /** The hosts whose facts were missing anywhere. */
  readonly missed = new Set<string>();
  #known: KnownFacts | undefined;
  #missing: Set<string> | undefined;

  /** Sets the facts of the play that runs. Outside of plays, facts are undefined. */
  use(known: KnownFacts | undefined): void {
    this.#known = known;
    this.version += 1;
  }

  get isIncomplete(): boolean {
    return Boolean(this.#missing?.size);
  }

  /** @throws the error of the code, if it had all its facts */
  attempt<T>(code: () => T): Attempt<T> {
    const outer = this.#missing;
    const missing = new Set<string>();
    this.#missing = missing;
    this.version += 1;
    try {
      const value = code();
      return missing.size === 0 ? { value } : { missing, value };
    } catch (thrown) {
      if (missing.size === 0) throw thrown;
      return { missing };
    } finally {
      this.#missing = outer;
      this.version += 1;
    }
  }

  /** @param name what needs them, for errors */
  of(host: string, name: string): Gathered | Undefined {
    this.reads += 1;
    const found = this.#known?.get(host);
    if (found === undefined) this.missed.add(host);
    if (found === undefined) return this.miss([host], name);
    if (found === null) this.unreadable.push(host);
    const what = `"${name}" is not defined: the facts of ${host} can't be read`;
    const next = () => `check the host with: ts-play facts ${host}${inventoryOption()}`;
    return found ?? new Undefined(() => undefinedError(what, next()));
  }

  /** Notes that facts are needed. @throws PlayError `input` in a play but outside of an attempt: a default would be wrong */
  miss(hosts: Iterable<string>, name: string): Undefined {
    const what = `"${name}" needs facts, which are known only after a play has read them from the host`;
    if (this.#missing === undefined && this.#known !== undefined) {
      this.refused.push(...hosts);
      throw inputError(what, { next: NEXT });
    }
    for (const host of hosts) this.#missing?.add(host);
    return new Undefined(() => undefinedError(what, NEXT));
  }
}

/** The facts of the current run. */
export const factBook = perRun(() => new FactBook());

/** For code that can't continue without the facts. @throws PlayError `input` if they are missing */
export function requireFacts(host: string, name: string): Gathered {
  const found = factBook().of(host, name);
  return found instanceof Undefined ? found.fail() : found;
}
