import { asInputError, errorsIn, filePlace, PlayError } from './errors.ts';

/** Collects the mistakes in a user's input, so that they are reported together. */
export class Mistakes {
  /** By their text, which is the same for all hosts and roles that have the mistake. */
  readonly #found = new Map<string, { readonly error: PlayError; readonly hosts: Set<string> }>();

  /** Adds an error, and those that it contains. @throws anything that is not an input error */
  add(thrown: unknown): void {
    if (!(thrown instanceof PlayError) || thrown.kind !== 'input') throw thrown;
    for (const error of errorsIn(thrown)) {
      const { what, where, why, next, otherHosts = [] } = error;
      const key = JSON.stringify([what, filePlace(where), why, next]);
      const found = this.#found.getOrInsert(key, { error, hosts: new Set() });
      for (const host of [where.host, ...otherHosts])
        if (host !== undefined && host !== found.error.where.host) found.hosts.add(host);
    }
  }

  /** The result of a check; undefined if it has found a mistake. */
  attempt<T>(check: () => T): T | undefined {
    try {
      return check();
    } catch (thrown) {
      this.add(thrown);
      return undefined;
    }
  }

  /** The first mistake, with the rest in `others`; undefined if there is none. */
  get error(): PlayError | undefined {
    const [first, ...others] = [...this.#found.values()].map(({ error, hosts }) =>
      hosts.size === 0 ? error : new PlayError({ ...error.toTrouble(), otherHosts: [...hosts] }),
    );
    return first && others.length > 0 ? new PlayError({ ...first.toTrouble(), others }) : first;
  }

  /** @throws PlayError `input` with all mistakes, if there are any */
  refuse(): void {
    const { error } = this;
    if (error) throw error;
  }
}

/**
 * Calls every validation function, and then throws their errors together.
 * With it, the `validate` of a role reports all its errors in one run.
 * @throws PlayError `input`: the first error, with the rest in `others`
 */
export function validateAll(checks: Iterable<() => unknown>): void {
  const mistakes = new Mistakes();
  for (const check of checks) {
    try {
      check();
    } catch (thrown) {
      mistakes.add(asInputError(thrown));
    }
  }
  mistakes.refuse();
}

/** Like `Promise.all`, for reading input. @throws PlayError `input` with the mistakes of all, in the order of the list */
export async function readAll<T extends readonly unknown[] | []>(
  reading: T,
): Promise<{ -readonly [K in keyof T]: Awaited<T[K]> }> {
  const mistakes = new Mistakes();
  for (const result of await Promise.allSettled<readonly unknown[]>(reading))
    if (result.status === 'rejected') mistakes.add(result.reason);
  mistakes.refuse();
  return Promise.all(reading);
}
