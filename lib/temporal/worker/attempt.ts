// The SDK sends heartbeats late, and does not tell whether they have arrived. An attempt must know that, so it sends its own.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Context } from '@temporalio/activity';
import { PlayError } from '../../util/errors.ts';
import { type Outcomes, VERSION } from '../protocol.ts';
import { CALL_MS, sdk } from '../sdk.ts';
import { pack, unpack } from '../sealed.ts';

/** The time between two heartbeats, and between two tries of one, in milliseconds. A cancellation comes as their answer. */
const BEAT_MS = 1000;
const RETRY_MS = 250;
/** For this share of the heartbeat timeout, no other attempt can have begun. The rest allows for clocks. */
const SAFE = 0.8;

/** What an attempt leaves to the next one, in its heartbeats. */
export interface Checkpoint {
  readonly version: number;
  readonly outcomes: Outcomes;
  /** By host: the steps and tasks that have finished. Workers of earlier releases left none. */
  finished?: Outcomes;
  /** How many signals and bytes the attempts have added to the history. */
  signals: number;
  bytes: number;
}

/** One attempt of an activity. It may change hosts only while it knows that no later one has begun. */
export class Attempt {
  readonly context: Context;
  readonly checkpoint: Checkpoint;
  readonly #cancel = new AbortController();
  readonly #leaving: AbortSignal | undefined;
  readonly #timer: NodeJS.Timeout;
  #packed: string | undefined;
  /** When the last confirmed heartbeat was sent. One clock stands still while a machine sleeps, and the other can be set. */
  #confirmed = { steady: Number.NEGATIVE_INFINITY, wall: 0 };
  #current: Promise<unknown> = Promise.resolve();
  #next: Promise<boolean> | undefined;
  #isReplaced = false;
  #isOver = false;

  /** @param leaving aborts when the worker shuts down */
  constructor(context: Context, leaving?: AbortSignal) {
    const { heartbeatDetails: details } = context.info;
    const left = typeof details === 'string' ? unpack<Checkpoint>(details) : undefined;
    this.context = context;
    this.checkpoint = left ?? { version: VERSION, outcomes: {}, signals: 0, bytes: 0 };
    this.#leaving = leaving;
    const every = Math.min(BEAT_MS, (context.info.heartbeatTimeoutMs || Number.POSITIVE_INFINITY) / 4);
    this.#timer = setInterval(() => void this.#beat(), every);
  }

  /** Aborts when the run is cancelled. */
  get signal(): AbortSignal {
    return this.#cancel.signal;
  }

  /** Whether the server has given the activity to another attempt, or has ended it. */
  get isReplaced(): boolean {
    return this.#isReplaced;
  }

  /** Stores the checkpoint. @returns whether this was still the current attempt then */
  save(): Promise<boolean> {
    this.#packed = undefined;
    return this.#beat();
  }

  /** Waits until this attempt may begin a change. @throws PlayError `aborted` if it never may */
  async fence(): Promise<void> {
    const safeMs = (this.context.info.heartbeatTimeoutMs || Number.POSITIVE_INFINITY) * SAFE;
    for (;;) {
      if (this.#isReplaced || this.#leaving?.aborted || this.signal.aborted) throw handedOver();
      const { steady, wall } = this.#confirmed;
      if (Math.max(performance.now() - steady, Date.now() - wall) < safeMs) return;
      await this.#beat();
    }
  }

  /** Calls the server until it answers. @returns false if the attempt has ended before */
  async persist(call: () => Promise<unknown>): Promise<boolean> {
    while (!this.#isOver && !this.#isReplaced) {
      try {
        await this.context.client.withDeadline(Date.now() + CALL_MS, call);
        return true;
      } catch {
        if (this.#leaving?.aborted) return false;
        await sleep(RETRY_MS);
      }
    }
    return false;
  }

  end(): void {
    this.#isOver = true;
    clearInterval(this.#timer);
  }

  /** All who call while a heartbeat is on its way share the next one. */
  #beat(): Promise<boolean> {
    this.#next ??= this.#current.then(async () => {
      this.#next = undefined;
      return (await this.persist(() => this.#send())) && !this.#isReplaced;
    });
    this.#current = this.#next;
    return this.#next;
  }

  async #send(): Promise<void> {
    const { ActivityCancelledError, ActivityNotFoundError, ActivityPausedError, ActivityResetError } =
      sdk('client');
    const sent = { steady: performance.now(), wall: Date.now() };
    this.#packed ??= pack(this.checkpoint);
    try {
      await this.context.client.activity.heartbeat(this.context.info.taskToken, this.#packed);
    } catch (thrown) {
      if (thrown instanceof ActivityCancelledError) this.#cancel.abort(new Error('interrupted'));
      else if (
        [ActivityNotFoundError, ActivityPausedError, ActivityResetError].some(
          (type) => thrown instanceof type,
        )
      )
        this.#isReplaced = true;
      else throw thrown;
    }
    this.#confirmed = sent;
  }
}

/** Ends an attempt without its signal, so that the changes that have begun are finished. */
export function handedOver(): PlayError {
  return new PlayError({ kind: 'aborted', what: 'this worker leaves the rest to another one' });
}
