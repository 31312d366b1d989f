/** Limits how many functions run at a time. Every step passes it for every host, where the events of `p-queue` cost more than most steps. */
export class Limiter {
  readonly concurrency: number;
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  constructor(concurrency: number) {
    this.concurrency = concurrency;
  }

  /** Calls `work` at once if the limit allows it, and otherwise in the order of the calls. */
  async add<T>(work: () => Promise<T>): Promise<T> {
    if (this.#running < this.concurrency) this.#running += 1;
    else await new Promise<void>((resume) => this.#waiting.push(resume));
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#running -= 1;
    }
  }
}
