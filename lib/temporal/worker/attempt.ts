// The SDK sends heartbeats late, and does not tell whether they have arrived. An attempt must know that, so it sends its own.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Context } from '@temporalio/activity';
import { onAbort } from '../../connection/abort.ts';
import { PlayError } from '../../util/errors.ts';
import { type Outcomes, VERSION } from '../protocol.ts';
import { CALL_MS, sdk } from '../sdk.ts';
import { pack, unpack } from '../sealed.ts';

/** The time between two heartbeats, and between two tries of one, in milliseconds. A cancellation comes as their answer. */
const BEAT_MS = 1000;
const RETRY_MS = 250;
/** For this share of the heartbeat timeout, no other attempt can have begun. The rest allows for clocks. */
const SAFE = 0.8;
/** The states of a workflow that was ended while its activity ran. */
const STOPPED = ['CANCELLED', 'TERMINATED', 'TIMED_OUT', 'FAILED'];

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
  readonly #handover = new AbortController();
  readonly #release: () => void;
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
    this.#release = onAbort([leaving], () => this.#handover.abort(handedOver()));
    const every = Math.min(BEAT_MS, (context.info.heartbeatTimeoutMs || Number.POSITIVE_INFINITY) / 4);
    this.#timer = setInterval(() => void this.#beat(), every);
  }

  /** Aborts when the run is cancelled. */
  get signal(): AbortSignal {
    return this.#cancel.signal;
  }

  /** Aborts when this attempt leaves the rest to another one. */
  get handover(): AbortSignal {
    return this.#handover.signal;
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
    this.#release();
  }

  /** Throws the failure with which an activity counts as cancelled. The SDK knows of that only after a heartbeat of its own. */
  async cancelled(): Promise<never> {
    this.context.heartbeat(pack(this.checkpoint));
    if (!this.#isReplaced)
      await Promise.race([this.context.cancelled, sleep(CALL_MS, undefined, { ref: false })]);
    throw new (sdk('activity').CancelledFailure)('interrupted');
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
        await this.#lose();
      else throw thrown;
    }
    this.#confirmed = sent;
  }

  /** The server knows this attempt no more. If its workflow was stopped, nobody continues, so running changes are stopped too. */
  async #lose(): Promise<void> {
    this.#isReplaced = true;
    const { client, info } = this.context;
    const { workflowId = '', runId } = info.workflowExecution ?? {};
    const found = await client.workflow
      .getHandle(workflowId, runId)
      .describe()
      .catch(() => undefined);
    if (STOPPED.includes(found?.status.name ?? '')) this.#cancel.abort(new Error('interrupted'));
    else this.#handover.abort(handedOver());
  }
}

/** Ends an attempt without its signal, so that the changes that have begun are finished. */
export function handedOver(): PlayError {
  return new PlayError({ kind: 'aborted', what: 'this worker leaves the rest to another one' });
}
