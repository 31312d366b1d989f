declare const VALUE: unique symbol;

/**
 * A value that one step, gate or play provides and later ones use. Both sides share its name and type. The value is kept in
 * memory only, so each run determines it again.
 */
export interface Handoff<T> {
  /** A short noun phrase for messages, as in `founding host`. */
  readonly name: string;
  /** What provides the value, as in `the role rabbit-join`. The error for a missing value names it. */
  readonly from: string;
  /** How long the value is available: until the end of its play, with all batches, or until the end of the run. */
  readonly scope: 'play' | 'run';
  /** Only carries the type of the value; the property never exists. */
  readonly [VALUE]?: T;
}

/** What steps and gates can do with a handoff. */
export interface HandoffContext {
  /** Provides a value to all later steps and gates in its scope. It replaces an earlier value. */
  handOff<T>(handoff: Handoff<T>, value: T): void;
  /**
   * The value that an earlier step, gate or play provided. If there is none, because `--role`, a tag or a limit excluded the
   * provider, the result of `otherwise`.
   * @throws PlayError `failed` with the name of the provider if there is neither a value nor `otherwise`
   */
  received<T>(handoff: Handoff<T>, otherwise?: () => T | Promise<T>): Promise<T>;
}

/**
 * Defines a handoff, which passes a value to later steps. Keep it in a constant that both sides import:
 * `const leader = defineHandoff<string>({ name: 'leader', from: 'the role shop', scope: 'play' })`.
 */
export function defineHandoff<T>(handoff: Omit<Handoff<T>, typeof VALUE>): Handoff<T> {
  return { ...handoff };
}
