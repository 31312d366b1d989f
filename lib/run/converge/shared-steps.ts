import PQueue from 'p-queue';
import type { Shell } from '../../host/session.ts';
import { StepOrder } from './step-markers.ts';

/** What the steps of all hosts of a run share. */
export class SharedSteps {
  /** Which steps run at the same time. */
  readonly order = new StepOrder();
  /** The source of each file that a task saves on the controller. */
  readonly downloads = new Map<string, string>();
  readonly #delegates = new WeakMap<Shell, PQueue>();

  /** Queues the delegated tasks of one shell. Otherwise, each change would make all waiting tasks probe the host again. */
  onDelegate<T>(shell: Shell, work: () => Promise<T>): Promise<T> {
    return this.#delegates.getOrInsertComputed(shell, () => new PQueue({ concurrency: 1 })).add(work);
  }
}
