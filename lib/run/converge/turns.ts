import PQueue from 'p-queue';
import { Downloads } from './downloads.ts';
import { failed } from './failures.ts';
import { StepOrder } from './step-markers.ts';

/** A handler on one host. */
export interface HandlerOn {
  readonly host: string;
  readonly title: string;
}

/** One queue for each key: makes sure that only one host at a time does the same thing. */
export class Turns {
  /** Which steps run at the same time. */
  readonly steps = new StepOrder();
  readonly downloads = new Downloads();
  readonly #queues = new Map<string, PQueue>();
  /** The handler that failed in a turn, by key. */
  readonly #failed = new Map<string, HandlerOn>();

  /** Calls `work` after all earlier calls with the same key have ended. */
  async take<T>(key: string, work: () => Promise<T>): Promise<T> {
    const queue = this.#queues.get(key) ?? new PQueue({ concurrency: 1 });
    this.#queues.set(key, queue);
    return queue.add(work);
  }

  /**
   * The same for a handler. After a failed restart, the service may be down on that host. The same restart could take it
   * down on all others, so they keep their handlers pending.
   * @throws PlayError `failed` if a handler with the same key failed on another host
   */
  async takeForHandler<T>(key: string, handler: HandlerOn, work: () => Promise<T>): Promise<T> {
    return this.take(key, async () => {
      const earlier = this.#failed.get(key);
      if (earlier !== undefined && earlier.host !== handler.host) throw refused(earlier);
      // Also counts a lost connection: the state of that host is unknown.
      this.#failed.set(key, handler);
      const result = await work();
      this.#failed.delete(key);
      return result;
    });
  }
}

function refused({ host, title }: HandlerOn) {
  return failed(`not started, because "${title}" failed on ${host}`, {
    why: 'these handlers run on one host at a time, and a failure stops them, so that it affects only one host',
    next: `repair ${host} and run the playbook again; the handler stays pending until then`,
  });
}
