import PQueue from 'p-queue';
import type { Shell } from '../../host/session.ts';
import { isHandlerTask } from '../../model/handler.ts';
import type { Task } from '../../model/task.ts';
import { getOrInsert } from '../../util/get-or-insert.ts';
import { failed } from './failures.ts';
import { StepOrder } from './step-markers.ts';

/** Coordinates the steps of all hosts of a run. */
export class Turns {
  /** Which steps run at the same time. */
  readonly steps = new StepOrder();
  /** The source of each file that a task saves on the controller. */
  readonly downloads = new Map<string, string>();
  readonly #queues = new Map<string, PQueue>();
  readonly #delegates = new WeakMap<Shell, PQueue>();
  /** The handler that failed in a turn, by key. */
  readonly #failed = new Map<string, { readonly host: string; readonly title: string }>();

  /** Calls `work` after all earlier tasks with the same `oneAtATime` have ended. */
  async take<T>(task: Task, host: string, work: () => Promise<T>): Promise<T> {
    const key = task.options.oneAtATime;
    if (key === undefined) return work();
    const queue = this.#queues.get(key) ?? new PQueue({ concurrency: 1 });
    this.#queues.set(key, queue);
    return queue.add(isHandlerTask(task) ? () => this.#runHandler(key, task.title, host, work) : work);
  }

  /** Queues the delegated tasks of one shell. Otherwise, each change would make all waiting tasks probe the host again. */
  onDelegate<T>(shell: Shell, work: () => Promise<T>): Promise<T> {
    return getOrInsert(this.#delegates, shell, () => new PQueue({ concurrency: 1 })).add(work);
  }

  /**
   * After a failed restart, the service may be down on that host. The same restart could take it down on all others, so they keep
   * their handlers pending.
   */
  async #runHandler<T>(key: string, title: string, host: string, work: () => Promise<T>): Promise<T> {
    const earlier = this.#failed.get(key);
    if (earlier !== undefined && earlier.host !== host)
      throw failed(`not started, because "${earlier.title}" failed on ${earlier.host}`, {
        why: 'these handlers run on one host at a time, and a failure stops them, so that it affects only one host',
        next: `repair ${earlier.host} and run the playbook again; the handler stays pending until then`,
      });
    // Also counts a lost connection: the state of that host is unknown.
    this.#failed.set(key, { host, title });
    const result = await work();
    this.#failed.delete(key);
    return result;
  }
}
