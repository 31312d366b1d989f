import { inputError } from '../../../util/errors.ts';
import { strictError } from '../../../validation/rules/strict.ts';
import { type Comparison, compareVariable } from '../environment-digest.ts';
import type { Inputs } from '../protocol.ts';

/** An environment variable that the project has read. */
export interface VariableRead {
  readonly name: string;
  readonly value: string | undefined;
  /** Whether a template has read it. It is compared with the first worker's value in any case. */
  readonly isLookup: boolean;
}

/** The run with which a process compares its variables. */
interface Audience {
  readonly inputs: Inputs | undefined;
}

/** Compares the environment variables that the project reads with the client's and the first worker's. A task that needs facts reads them late. */
export class VariableCheck {
  readonly #worker: string;
  readonly #unchecked = new Map<string, VariableRead>();
  readonly #checked = new Set<string>();
  readonly #audiences = new Set<Audience>();

  constructor(worker: string) {
    this.#worker = worker;
  }

  /** @throws PlayError `input` during {@link during}, if the value must not reach a host */
  add(read: VariableRead): void {
    const key = `${read.isLookup} ${read.name}`;
    if (this.#checked.has(key)) return;
    const [audience] = this.#audiences;
    if (audience === undefined) return void this.#unchecked.set(key, read);
    const text = this.#problem(read, audience.inputs);
    if (text) throw strictError(text, 'temporal-values');
    this.#checked.add(key);
  }

  /** Checks the earlier reads, and the reads during `work`. */
  async during<T>(audience: Audience, work: () => Promise<T>): Promise<T> {
    this.#audiences.add(audience);
    try {
      for (const read of this.#unchecked.values()) this.add(read);
      return await work();
    } finally {
      this.#audiences.delete(audience);
    }
  }

  #problem({ name, value, isLookup }: VariableRead, inputs: Inputs | undefined): string | undefined {
    const { client, first, environment } = inputs ?? {};
    const isCompared = !isLookup && environment?.variables.includes(name);
    const withFirst = first && !isCompared ? compareVariable(name, value, first) : 'equal';
    if (withFirst !== 'equal') {
      const text = describe(name, withFirst, `the worker ${this.#worker} and the run's first worker`);
      if (isLookup || withFirst === 'unknown') return text;
      throw inputError(text, { next: 'pass values such as a version with -e' });
    }
    const withClient = client && compareVariable(name, value, client);
    // A variable that the user has not set is the worker's configuration.
    if (withClient !== 'different' && withClient !== 'unknown') return undefined;
    return describe(name, withClient, 'your machine and the worker');
  }
}

function describe(name: string, comparison: Comparison, machines: string): string {
  return comparison === 'unknown'
    ? `the environment variable ${name} may differ between ${machines}, which lack a common TS_PLAY_HASH_KEY`
    : `the environment variable ${name} differs between ${machines}`;
}
