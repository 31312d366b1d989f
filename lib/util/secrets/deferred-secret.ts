import { isInRun, perRun } from '../run-scope.ts';
import { announce, Secret } from './secret.ts';
import { NotRead, refuseToWait } from './slow-secrets.ts';

/** Where a secret comes from. It is read at most once in a run, and only if the secret is used. */
export interface SecretSource {
  /** Reads the value without blocking the program. @throws PlayError `input` */
  read(): Promise<string>;
  /** The same, but the program waits: for a secret that is used before it was loaded. */
  readNow(): string;
  /** Whether `readNow` would wait for another process. */
  isSlow?(): boolean;
}

type Outcome = { readonly value: string } | { readonly error: unknown };

let anyMade = false;
/** The errors of secrets that could not be read. */
const refusals = new WeakSet<object>();

/** Whether an error was thrown because a secret could not be read. */
export function isSecretRefusal(thrown: unknown): boolean {
  return typeof thrown === 'object' && thrown !== null && refusals.has(thrown);
}

/** Whether this process has made a secret that may not be loaded yet. */
export function hasDeferredSecrets(): boolean {
  return anyMade;
}

/** A secret that is read from its source when a run first uses it. If that fails, every use in that run throws the error. */
export class DeferredSecret extends Secret {
  readonly #source: SecretSource;
  readonly #state = perRun((): { outcome?: Outcome | undefined; loading?: Promise<void> } => ({}));

  constructor(source: SecretSource) {
    super('');
    this.#source = source;
    anyMade = true;
  }

  override reveal(): string {
    const state = this.#state();
    state.outcome ??= this.#readNow();
    const { outcome } = state;
    if ('error' in outcome) {
      if (outcome.error instanceof Error) refusals.add(outcome.error);
      // Nothing else would ever end the failure.
      if (!isInRun()) state.outcome = undefined;
      throw outcome.error;
    }
    announce(outcome.value, DeferredSecret.prototype.reveal);
    return outcome.value;
  }

  /** Reads the value in advance, so that `reveal` need not wait. It never rejects: `reveal` throws the error. */
  load(): Promise<void> {
    const state = this.#state();
    state.loading ??= this.#read();
    return state.loading;
  }

  #readNow(): Outcome {
    if (this.#source.isSlow?.()) refuseToWait(this);
    try {
      return { value: this.#source.readNow() };
    } catch (error) {
      if (error instanceof NotRead) throw error;
      return { error };
    }
  }

  async #read(): Promise<void> {
    const state = this.#state();
    if (state.outcome !== undefined) return;
    const outcome = await this.#source.read().then(
      (value) => ({ value }),
      (error: unknown) => ({ error }),
    );
    state.outcome ??= outcome;
  }
}

/** The deferred secrets in some values, at any depth. */
export function deferredSecrets(values: Iterable<unknown>): ReadonlySet<DeferredSecret> {
  const found = new Set<DeferredSecret>();
  if (!anyMade) return found;
  const seen = new Set<object>();
  const collect = (value: unknown): void => {
    if (typeof value !== 'object' || value === null || seen.has(value)) return;
    seen.add(value);
    if (value instanceof DeferredSecret) found.add(value);
    else if (!(value instanceof Secret)) for (const item of Object.values(value)) collect(item);
  };
  for (const value of values) collect(value);
  return found;
}
