// The SDK sends heartbeats late, and does not tell whether they have arrived. An attempt must know that, so it sends its own.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Context } from '@temporalio/activity';
import type { WorkflowHandle } from '@temporalio/client';
import { onAbort } from '../../../util/abort.ts';
import { attempts } from '../../../util/attempts.ts';
import { type ChangeRequest, PERMIT, type Permit } from '../claims.ts';
import { type Chunk, EVENTS, LATE, type Outcomes } from '../protocol.ts';
import { Mailboxes } from '../relay/mailboxes.ts';
import { inTime, sdk } from '../sdk.ts';
import { ageOf, now } from './moment.ts';
import type { AttemptInfo, AttemptServices } from './process/messages.ts';

/** The time between two heartbeats, and between two tries of one, in milliseconds. A cancellation comes as their answer. */
const BEAT_MS = 1000;
const RETRY_MS = 250;
/** The first pause between two queries for a permit, in milliseconds. */
const FIRST_POLL_MS = 50;
/** For this share of the heartbeat timeout, no other attempt can have begun. The rest allows for clocks. */
const SAFE = 0.8;
/** How long running changes may take after the SDK has cancelled an activity because its worker shuts down, in milliseconds. */
const GRACE_MS = 10_000;
/** The type of the timeout of one attempt. */
const START_TO_CLOSE = 1;

/** The server's side of one attempt of an activity. It may change hosts only while it knows that no later one has begun. */
export class Heartbeats implements AttemptServices {
  readonly context: Context;
  readonly info: AttemptInfo;
  readonly stops = {
    cancel: new AbortController(),
    handover: new AbortController(),
    replaced: new AbortController(),
  };
  readonly #releases: (() => void)[];
  readonly #leaving: AbortSignal | undefined;
  readonly #timeoutMs: number;
  readonly #timer: NodeJS.Timeout;
  /** The id of the run's workflow. The activity of a relay belongs to another workflow. */
  runWorkflow: string;
  #mailboxes: Mailboxes | undefined;
  #packed: string | undefined;
  /** When the last confirmed heartbeat was sent. */
  #confirmed = { steady: Number.NEGATIVE_INFINITY, wall: 0 };
  #toldSdk = performance.now();
  #hasToldSdk = false;
  #current: Promise<unknown> = Promise.resolve();
  #next: Promise<boolean> | undefined;
  #isRequested = false;
  #isOver = false;

  /** @param leaving aborts when the worker shuts down */
  constructor(context: Context, leaving?: AbortSignal) {
    const { heartbeatDetails, heartbeatTimeoutMs, workflowExecution, activityId, taskQueue, attempt } =
      context.info;
    const left = typeof heartbeatDetails === 'string' ? heartbeatDetails : undefined;
    this.context = context;
    const { runId: run = activityId, workflowId: workflow } = workflowExecution ?? {};
    this.info = { run, workflow, activityId, queue: taskQueue, attempt, left };
    this.runWorkflow = workflowExecution?.workflowId ?? '';
    this.#packed = left;
    this.#leaving = leaving;
    this.#timeoutMs = heartbeatTimeoutMs || Number.POSITIVE_INFINITY;
    this.#timer = setInterval(() => void this.#beat(), Math.min(BEAT_MS, this.#timeoutMs / 4));
    this.#releases = [
      () => clearInterval(this.#timer),
      onAbort([leaving], () => this.stops.handover.abort()),
      onAbort([context.cancellationSignal], (reason) => queueMicrotask(() => this.#onCancellation(reason))),
    ];
  }

  get mailboxes(): Mailboxes {
    this.#mailboxes ??= new Mailboxes(this.context.client, this.runWorkflow);
    return this.#mailboxes;
  }

  /** The last checkpoint. */
  get packed(): string | undefined {
    return this.#packed;
  }

  save(packed: string): Promise<boolean> {
    this.#packed = packed;
    if (!this.#isOver) this.#timer.refresh();
    return this.#beat();
  }

  async fence(): Promise<boolean> {
    for (;;) {
      if (this.#isOver || Object.values(this.stops).some(({ signal }) => signal.aborted)) return false;
      if (ageOf(this.#confirmed) < this.#timeoutMs * SAFE) return true;
      await this.#beat();
    }
  }

  async permit(request: ChangeRequest): Promise<Permit | false> {
    if (!(await this.persist(() => this.workflow().signal(PERMIT, request)))) return false;
    const signals = Object.values(this.stops).map(({ signal }) => signal);
    const ask = () => this.workflow().query<Permit | undefined, [string]>(PERMIT, request.id);
    for (let pause = FIRST_POLL_MS; !this.#isOver && !signals.some(({ aborted }) => aborted); pause *= 1.5) {
      const permit = await this.#once(ask).catch(() => undefined);
      if (permit) return permit;
      await sleep(Math.min(pause, BEAT_MS));
    }
    return false;
  }

  send(chunk: Chunk): Promise<boolean> {
    return this.persist(() => this.workflow().signal(EVENTS, chunk));
  }

  leaveLate(name: string, outcomes: Outcomes): Promise<unknown> {
    return this.#once(() => this.workflow().signal(LATE, name, outcomes)).catch(() => undefined);
  }

  readLate(name: string): Promise<Outcomes | undefined> {
    return this.#once(() => this.workflow().query<Outcomes, [string]>(LATE, name)).catch(() => undefined);
  }

  /** The run's workflow, with its latest history. */
  workflow(): WorkflowHandle {
    return this.context.client.workflow.getHandle(this.runWorkflow);
  }

  /** Calls the server until it answers. @returns false if the attempt has ended before */
  async persist(call: () => Promise<unknown>): Promise<boolean> {
    for await (const _ of attempts({ pause: RETRY_MS / 1000 })) {
      if (this.#isOver || this.stops.replaced.signal.aborted) break;
      try {
        await this.#once(call);
        return true;
      } catch {
        if (this.stops.handover.signal.aborted) return false;
      }
    }
    return false;
  }

  describeRun(): ReturnType<WorkflowHandle['describe']> {
    return this.#once(() => this.workflow().describe());
  }

  /** Whether the workflow has ended, as far as the server tells. */
  isRunOver(): Promise<boolean> {
    return this.describeRun().then(
      ({ status }) => status.name !== 'RUNNING',
      (thrown: unknown) => thrown instanceof sdk('client').WorkflowNotFoundError,
    );
  }

  end(): void {
    // The SDK attaches its latest heartbeat to a failure, such as a handover, which would restore an outdated checkpoint.
    if (this.#hasToldSdk) this.context.heartbeat(this.#packed);
    this.#isOver = true;
    for (const release of this.#releases) release();
  }

  /** If a cancellation was requested, confirms it. The SDK can't: it does not see the answers to these heartbeats. @returns what to throw */
  async cancellation(): Promise<Error | undefined> {
    if (!this.#isRequested) return undefined;
    const { CancelledFailure, CompleteAsyncError } = sdk('activity');
    const { client, info } = this.context;
    return this.#once(() => client.activity.reportCancellation(info.taskToken)).then(
      () => new CompleteAsyncError(),
      () => new CancelledFailure('interrupted'),
    );
  }

  #once<T>(call: () => Promise<T>): Promise<T> {
    return inTime(this.context.client, call);
  }

  /** The server tells all other causes itself, and the SDK's clock of heartbeats does not see ours. */
  #onCancellation(reason: unknown): void {
    const isShutdown = reason instanceof Error && reason.message === 'WORKER_SHUTDOWN';
    if (!isShutdown || this.#leaving?.aborted || this.#isOver) return;
    this.stops.handover.abort();
    const timer = setTimeout(() => this.stops.cancel.abort(), GRACE_MS);
    this.#releases.push(() => clearTimeout(timer));
  }

  /** All who call while a heartbeat is on its way share the next one. */
  #beat(): Promise<boolean> {
    this.#next ??= this.#current.then(async () => {
      this.#next = undefined;
      const { signal } = this.stops.replaced;
      const isStored = (await this.persist(() => this.#send())) && !signal.aborted;
      if (signal.aborted && !this.#isOver && (await this.#isAbandoned())) this.stops.cancel.abort();
      if (signal.aborted) this.stops.handover.abort();
      return isStored;
    });
    this.#current = this.#next;
    return this.#next;
  }

  async #send(): Promise<void> {
    const { ActivityCancelledError, ActivityNotFoundError, ActivityPausedError, ActivityResetError } =
      sdk('client');
    await this.#tellSdk();
    const sent = now();
    try {
      await this.context.client.activity.heartbeat(this.context.info.taskToken, this.#packed);
    } catch (thrown) {
      const losses = [ActivityNotFoundError, ActivityPausedError, ActivityResetError];
      if (losses.some((type) => thrown instanceof type)) this.stops.replaced.abort();
      else if (thrown instanceof ActivityCancelledError) {
        this.#isRequested = true;
        this.stops.cancel.abort();
      } else throw thrown;
    }
    this.#confirmed = sent;
  }

  /**
   * If no heartbeat passes through the SDK, it treats the activity as timed out: it discards the result and reports no shutdown.
   * The SDK never delays one heartbeat per timeout, so after a short pause that heartbeat cannot overwrite a later checkpoint.
   */
  async #tellSdk(): Promise<void> {
    if (performance.now() - this.#toldSdk < this.#timeoutMs * 0.95) return;
    this.#toldSdk = performance.now();
    this.#hasToldSdk = true;
    this.context.heartbeat(this.#packed);
    await sleep(RETRY_MS);
  }

  /** Whether this attempt has used up its time, or no later one will wait for its scripts. */
  #isAbandoned(): Promise<boolean> {
    const { activityId, run } = this.info;
    const { client, info } = this.context;
    const describe = () =>
      client.workflow.getHandle(info.workflowExecution?.workflowId ?? '', run).describe();
    return this.#once(describe).then(
      ({ status, raw }) => {
        const own = raw.pendingActivities?.find((each) => each.activityId === activityId);
        const timeout = own?.lastFailure?.timeoutFailureInfo?.timeoutType;
        return status.name !== 'RUNNING' || own === undefined || timeout === START_TO_CLOSE;
      },
      (thrown: unknown) => thrown instanceof sdk('client').WorkflowNotFoundError,
    );
  }
}
