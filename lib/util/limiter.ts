/** Limits how many functions run at a time. An ordinary run uses it instead of `p-queue`, which costs more to load and to call. */
export class Limiter {
  readonly concurrency: number;
  readonly #waiting: (() => void)[] = [];
  readonly #listeners = new Set<() => void>();
  #running = 0;

  constructor(concurrency: number) {
    this.concurrency = concurrency;
  }

  /** Calls the listener if work is waiting, and whenever more work must wait. @returns a function that removes the listener */
  onWaiting(listener: () => void): () => void {
    if (this.#waiting.length > 0) listener();
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Calls `work` at once if the limit allows it, and otherwise in the order of the calls. */
  async add<T>(work: () => Promise<T>): Promise<T> {
    if (this.#running < this.concurrency) this.#running += 1;
    else
      await new Promise<void>((resume) => {
        this.#waiting.push(resume);
        for (const listener of this.#listeners) listener();
      });
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#running -= 1;
    }
  }
}
