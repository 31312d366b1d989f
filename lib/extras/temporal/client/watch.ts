import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import { FOLLOW_ADVICE, markRecorded } from '../../../journal/temporal-runs.ts';
import { attempts } from '../../../util/attempts.ts';
import { failedError, messageOf, PlayError } from '../../../util/errors.ts';
import { noWorker, OTHER_CODE, WORKER_WAIT } from '../protocol.ts';
import { inTime } from '../sdk.ts';
import type { HistoryEvent } from './history.ts';
import { type Reached, withAddress } from './reach.ts';

/** How long a task of the workflow may stay with a worker that was lost, in seconds. */
const TASK_SECONDS = 12;
/** After so many seconds without an event, the server is asked whether the run waits for a worker. */
const SILENT_SECONDS = 15;
const CANCEL_TRIES = 8;
/** The state of an activity that no worker has. */
const SCHEDULED = 1;

/** Who follows a run, and when that ends. */
export interface Watching {
  /** Cancels the run. */
  readonly signal?: AbortSignal | undefined;
  /** Stops following; the run continues. */
  readonly leave?: AbortSignal | undefined;
  /** Whether this process has started the run. Then it ends the run if no worker takes it. */
  readonly isOwn?: boolean;
}

/** What a client does beside reading the history: it cancels the run, and notices that workers are missing. */
export class Watch {
  readonly #reached: Reached;
  readonly #id: string;
  readonly #warn: (text: string) => void;
  readonly #stop = new AbortController();
  readonly #isOwn: boolean;
  #timer: NodeJS.Timeout | undefined;
  #queue = '';
  #isPlanning = false;
  /** What it has said to be missing since the last event. */
  #warned: 'worker' | 'code' | undefined;
  #withdrawn: Promise<unknown> | undefined;

  constructor(
    reached: Reached,
    id: string,
    { signal, leave, isOwn = false }: Watching,
    warn: (text: string) => void,
    beforeCancel: () => Promise<void>,
  ) {
    this.#reached = reached;
    this.#id = id;
    this.#warn = warn;
    this.#isOwn = isOwn;
    const when = (given: AbortSignal | undefined, act: () => void) =>
      given?.aborted ? act() : given?.addEventListener('abort', act, { signal: this.signal });
    when(leave, () => this.#giveUp('the run continues without this client'));
    // One signal of the system can abort both.
    when(signal, () => void sleep(10).then(() => this.#cancel(beforeCancel)));
  }

  /** Aborts when the history is no longer read. */
  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  /** Why it is no longer read. */
  get error(): PlayError {
    const { reason } = this.signal;
    return reason instanceof PlayError ? reason : failedError('the history has no end');
  }

  take(event: HistoryEvent): void {
    this.#queue ||= event.workflowExecutionStartedEventAttributes?.taskQueue?.name ?? '';
    this.#isPlanning ||= Boolean(event.activityTaskScheduledEventAttributes);
    this.#warned = undefined;
    if (this.#isPlanning || !this.#isOwn) this.#after(SILENT_SECONDS, () => this.#lookForWorkers());
    else
      this.#after(event.workflowTaskStartedEventAttributes ? TASK_SECONDS : WORKER_WAIT, () =>
        this.#withdraw(),
      );
  }

  async end(): Promise<void> {
    clearTimeout(this.#timer);
    this.#stop.abort();
    await this.#withdrawn;
  }

  #after(seconds: number, act: () => Promise<void>): void {
    clearTimeout(this.#timer);
    if (!this.signal.aborted) this.#timer = setTimeout(() => void act(), seconds * 1000);
  }

  #call<T>(work: (handle: WorkflowHandle) => Promise<T>): Promise<T> {
    const { client } = this.#reached;
    return inTime(client, () => work(client.workflow.getHandle(this.#id)));
  }

  /** A worker that starts tomorrow must not find the run. */
  async #withdraw(error = this.#noWorker(this.#queue)): Promise<void> {
    // A task that a worker has taken is not always in the history yet.
    const state = await this.#call((handle) => handle.describe()).catch(() => undefined);
    if (this.#isPlanning) return;
    if (error.kind === 'input' && state?.raw.pendingWorkflowTask?.startedTime?.seconds)
      return this.#after(WORKER_WAIT, () => this.#withdraw());
    this.#stop.abort(error);
    this.#withdrawn = this.#call((handle) => handle.terminate(error.what)).then(
      () => markRecorded(this.#id),
      () => {},
    );
  }

  async #cancel(beforeCancel: () => Promise<void>): Promise<void> {
    if (this.signal.aborted) return;
    if (this.#isOwn && !this.#isPlanning)
      await this.#withdraw(new PlayError({ kind: 'aborted', what: 'interrupted' }));
    else await beforeCancel();
    for await (const tries of attempts({ pause: 1 })) {
      if (this.signal.aborted) return;
      try {
        return void (await this.#call((handle) => handle.cancel()));
      } catch (thrown) {
        if (tries === CANCEL_TRIES) this.#giveUp(`the run was not cancelled: ${messageOf(thrown)}`);
      }
    }
  }

  async #lookForWorkers(): Promise<void> {
    const { pendingActivities, pendingWorkflowTask } =
      (await this.#call((handle) => handle.describe()).catch(() => undefined))?.raw ?? {};
    const isWaiting = pendingActivities?.length
      ? pendingActivities.every(({ state }) => state === SCHEDULED)
      : pendingWorkflowTask;
    if (this.signal.aborted) return;
    const refused = pendingActivities?.find(
      ({ lastFailure, attempt, state }) =>
        lastFailure?.applicationFailureInfo?.type === OTHER_CODE && (attempt ?? 0) > 2 && state === SCHEDULED,
    );
    const queue = pendingActivities?.[0]?.activityOptions?.taskQueue?.name || this.#queue;
    if (refused && this.#warned !== 'code') {
      this.#warn(`waiting for a worker with the code of this run: ${refused.lastFailure?.message}`);
      this.#warned = 'code';
    } else if (isWaiting && this.#warned === undefined) {
      this.#warn(`waiting for a free worker of the task queue "${queue}"; ${this.#noWorker(queue).next}`);
      this.#warned = 'worker';
    }
    this.#after(SILENT_SECONDS, () => this.#lookForWorkers());
  }

  #noWorker(queue: string): PlayError {
    return withAddress(new PlayError(noWorker(queue)), this.#reached.server.address);
  }

  #giveUp(what: string): void {
    const next = `${FOLLOW_ADVICE}ts-play attach ${this.#id} --temporal ${this.#reached.server.address}`;
    this.#stop.abort(new PlayError({ kind: 'aborted', what, next }));
  }
}
