import { setTimeout } from 'node:timers/promises';
import { messageOf } from '../util/errors.ts';
import { withoutSecrets } from '../util/secrets/redact.ts';

/** A listener may wait for the run's own result, so the run cannot wait for it without a timeout. */
const TIMEOUT_MS = 10_000;

/** The promises that asynchronous listeners have returned. */
export class PendingListeners {
  readonly #pending = new Set<Promise<unknown>>();
  #hasRunEnded = false;

  /** A rejection after the end of the run becomes a process warning. */
  add(promise: Promise<unknown>, onRejected: (thrown: unknown) => void): void {
    const settled: Promise<unknown> = promise
      .catch((thrown: unknown) => {
        if (!this.#hasRunEnded) return onRejected(thrown);
        process.emitWarning(`ts-play: onEvent failed after the run: ${withoutSecrets(messageOf(thrown))}`);
      })
      .finally(() => this.#pending.delete(settled));
    this.#pending.add(settled);
  }

  /** Waits for all promises, unless the run is interrupted. */
  async settle(interrupt: AbortSignal | undefined): Promise<void> {
    if (this.#pending.size > 0) {
      const done = new AbortController();
      const signal = AbortSignal.any([done.signal, ...(interrupt ? [interrupt] : [])]);
      const timeout = setTimeout(TIMEOUT_MS, undefined, { signal }).catch(() => {});
      await Promise.race([Promise.all(this.#pending), timeout]);
      done.abort();
    }
    this.#hasRunEnded = true;
  }
}
