import type { Script } from '../util/sh.ts';
import type { Reply } from '../util/shell/reply.ts';
import { maskOutput, type WithSecrets, withHiddenErrors, withSecretStrings } from './secret-output.ts';

/** A script that reads something from a host, and the user that runs it. */
export interface Probe {
  /** Must be read-only and fast. Runs in `sh` without `set -e`, with LC_ALL=C and an empty stdin. */
  readonly script: Script;
  /** The user that runs it. Default: the play's user. */
  readonly as?: string | undefined;
  /** For facts of one kind that a single script can read faster than one script each. */
  readonly joint?: Joint | undefined;
  /** Omits the script and its output from `-vvv` and the journal, because they may contain secrets that the run does not know. */
  readonly isPrivate?: boolean | undefined;
  /** @internal Its likely output for a user that does not exist yet. A change sequence tests that before it relies on it. */
  readonly guess?: string | undefined;
}

/**
 * Something that is read from a host: a script, and how to parse its output. Steps and gates query facts, and each task
 * reads its state as a fact. Facts with the same script and the same user are read once per round trip.
 */
export interface Fact<T> extends Probe {
  /** A short noun phrase for messages, as in `state of the broker`. */
  readonly name: string;
  /**
   * For values that change by themselves, such as which host has an address: a step or a gate always gets a value that
   * was read after its query. Without it, a value is reused until the run changes something on any host. Tasks don't need
   * it: they always use a value that was read after the last change on their host.
   */
  readonly fresh?: boolean | undefined;
  /** Seconds for which a step or a gate waits for it. Default: 60. */
  readonly timeLimit?: number | undefined;
  /**
   * The exit codes other than 0 that are not a failure, such as `[1]` for `grep`. Any other code breaks the rule `failed-fact`.
   * Default: all codes but 126 and 127 if `parse` reads `code`; otherwise 1 for the state of a task, and none for a query.
   */
  readonly exitCodes?: readonly number[] | undefined;
  /** Parses the output. Throws an Error if it can't. */
  parse(reply: Reply): T;
}

/** Reads several facts of one kind with one script. The results must be the same as those of each fact's own script. */
export interface JointProbe {
  /** Probes with the same name and the same user are read by one script. */
  readonly name: string;
  /** Set if the script still starts programs for each item, so that a run does not read far ahead after each change. */
  readonly isSlow?: boolean | undefined;
  /** One script that reads all items. */
  script(items: readonly JointItem[]): Script;
  /** The result of each item, in order. Undefined if the output can't be split; then each fact's own script runs. */
  split(reply: Reply, items: readonly JointItem[]): readonly Reply[] | undefined;
}

/** The arguments that distinguish a fact from others of its kind. Never a secret. */
export type JointItem = readonly string[];

/** How a fact takes part in a joint probe. */
export interface Joint {
  readonly probe: JointProbe;
  readonly item: JointItem;
}

/**
 * Defines a fact that steps, gates and task types can query:
 * ``const kernel = defineFact({ name: 'kernel', script: sh`uname -r`, parse: ({ stdout }) => stdout })``.
 * For a fact with arguments, write a function that returns one. With `secret: true`, the output is neither shown nor
 * recorded, and each string in the result of `parse` becomes a `Secret`.
 */
export function defineFact<T, IsSecret extends boolean = false>(
  fact: Fact<T> & { readonly secret?: IsSecret | undefined },
): IsSecret extends true ? Fact<WithSecrets<NoInfer<T>>> : Fact<T>;
export function defineFact(fact: Fact<unknown> & { readonly secret?: boolean | undefined }): Fact<unknown> {
  if (!fact?.secret) return fact;
  return {
    ...fact,
    isPrivate: true,
    parse(reply) {
      maskOutput(reply);
      return withSecretStrings(withHiddenErrors(`parsing "${fact.name}"`, () => fact.parse(reply)));
    },
  };
}
