import type { Reply } from '../util/shell/reply.ts';

/** Counts the changes of a run on all hosts. An answer from before the last change may be out of date. */
export interface Epoch {
  value: number;
}

interface Cached {
  readonly reply: Reply;
  /** The answer is valid while the run has this epoch. */
  readonly epoch: number;
  /** The number of the probe set that returned it. */
  readonly probeSet: number;
}

/** What one call may reuse, and how it stores what it reads. */
export interface CacheView {
  /** A valid answer by the key of its probe. */
  readonly cached: (key: string) => Reply | undefined;
  /** Runs a probe set and stores its replies by key. Only callers from before its start may use them as fresh answers. */
  readonly store: (probeSet: () => Promise<ReadonlyMap<string, Reply>>) => Promise<void>;
}

/** The answers of one host. They are valid until something changes on any host of the run. */
export class AnswerCache {
  readonly #epoch: Epoch;
  readonly #answers = new Map<string, Cached>();
  /** The number of probe sets that have begun. */
  #probeSets = 0;

  constructor(epoch: Epoch) {
    this.#epoch = epoch;
  }

  /**
   * The answers that a call made now may use. If a change begins while the call waits for its turn, what it reads is not reused.
   * @param fresh only answers of probe sets that begin after this
   */
  view(fresh: boolean): CacheView {
    const after = fresh ? this.#probeSets : -1;
    const epoch = this.#epoch.value;
    return {
      cached: (key) => {
        const answer = this.#answers.get(key);
        return answer?.epoch === this.#epoch.value && answer.probeSet > after ? answer.reply : undefined;
      },
      store: async (run) => {
        this.#probeSets += 1;
        const probeSet = this.#probeSets;
        for (const [key, reply] of await run()) this.#answers.set(key, { reply, epoch, probeSet });
      },
    };
  }

  /**
   * Call it when a change has begun. The result stores the replies of the probes that followed the change in its payload. They
   * are valid only if the end of this change is the next event that invalidates answers, and they never count as fresh.
   */
  afterChange(): (replies: ReadonlyMap<string, Reply>) => void {
    const stamp = { epoch: this.#epoch.value + 1, probeSet: this.#probeSets };
    return (replies) => {
      for (const [key, reply] of replies) this.#answers.set(key, { reply, ...stamp });
    };
  }

  /** Invalidates all answers, also those of other hosts: something may have changed. */
  outdate(): void {
    this.#epoch.value += 1;
  }
}
