import { setTimeout } from 'node:timers/promises';
import { isPromise } from 'node:util/types';
import { OutputCap } from '../journal/output-cap.ts';
import {
  type HostResult,
  isRestart,
  type Listener,
  type RunError,
  type RunEvent,
  type TaskRef,
} from '../model/results/events.ts';
import { EXIT } from '../model/results/exit-code.ts';
import { asPlayError, failedError, messageOf, type PlayError } from '../util/errors.ts';
import { atOneTime } from '../util/event-clock.ts';
import { withoutSecrets } from '../util/secrets/redact.ts';
import { eventError } from './emit.ts';
import { HostOutcomes } from './outcomes.ts';
import { errorIn, errorsFor } from './summary.ts';

/** A listener may wait for the run's own result, so the run cannot wait for it without a timeout. */
const TIMEOUT_MS = 10_000;

type Recap = Extract<RunEvent, { type: 'recap' }>;

/** A warning of a run. */
export type RunWarning = Pick<Extract<RunEvent, { type: 'warning' }>, 'code' | 'host' | 'text'>;

/** The result of a run, with the same numbers that the command line prints. */
export interface RunResult {
  /**
   * The exit code of the command line: 0 ok, 1 no task has the requested tags, 2 hosts failed, 4 hosts unreachable, 130
   * interrupted. If the signal's reason is an error other than an interrupt, the exit code of that error.
   */
  readonly exitCode: number;
  /** Why the exit code is not 0, in the order in which it happened. Ignored and rescued failures are not among them. */
  readonly errors: readonly RunError[];
  /** The warnings of the run, in the order in which they were reported. */
  readonly warnings: readonly RunWarning[];
  readonly durationMs: number;
  readonly hosts: Readonly<Record<string, HostResult>>;
  /** The results of all tasks on all hosts, in the order in which they ended. */
  readonly tasks: readonly TaskResult[];
  /**
   * The tasks that were being applied when the run was interrupted or the connection was lost. It is unknown whether their
   * changes were made, completely or in part.
   */
  readonly interrupted: readonly TaskRef[];
}

/**
 * Calls `work`, passes its events on, and makes the result from them. The signal also aborts when a listener throws.
 * @throws PlayError `failed` if the events have no recap
 */
export async function resultOf(
  listeners: readonly (Listener | undefined)[],
  given: AbortSignal | undefined,
  work: (emit: Listener, signal: AbortSignal) => Promise<unknown>,
): Promise<RunResult> {
  const stopping = new AbortController();
  const pending = new PendingListeners();
  const tasks = new TaskResults();
  const outcomes = new HostOutcomes();
  const errors: RunError[] = [];
  let recap: Recap | undefined;
  let hasEnded = false;
  const warnings: RunWarning[] = [];
  const lastWarning = () => warnings.at(-1)?.text ?? '';
  let thrownByListener: PlayError | undefined;
  const onThrown = (thrown: unknown, { type }: RunEvent) => {
    thrownByListener ??= failedError(`the onEvent listener threw an error for the event "${type}"`, {
      where: asPlayError(thrown, 'failed').where,
      why: withoutSecrets(messageOf(thrown)),
      cause: thrown ?? null,
    });
    stopping.abort(thrownByListener);
  };
  const summarized = (event: Recap): Recap => ({
    ...event,
    hosts: Object.fromEntries(
      Object.entries(event.hosts).map(([host, counts]) => [host, { ...counts, outcome: outcomes.of(host) }]),
    ),
    errors: errorsFor(event.exitCode, [...errors], lastWarning()),
  });
  const deliver = (event: RunEvent) => {
    for (const listener of listeners) {
      try {
        const returned: unknown = listener?.(event);
        if (isPromise(returned)) pending.add(returned, (thrown) => onThrown(thrown, event));
      } catch (thrown) {
        onThrown(thrown, event);
      }
    }
  };
  const emit: Listener = (received) => {
    // The pending queries of a failed host can end later. Readers of the journal and of JSON expect the recap last.
    if (recap || hasEnded) return;
    if (isRestart(received)) for (const list of [errors, tasks.all]) list.length = 0;
    outcomes.listen(received);
    const event = received.type === 'recap' ? summarized(received) : received;
    tasks.take(event);
    if (event.type === 'recap') recap = event;
    if (event.type === 'warning')
      warnings.push({ code: event.code, ...(event.host && { host: event.host }), text: event.text });
    const error = errorIn(event);
    if (error) errors.push(error);
    atOneTime(() => deliver(event));
  };
  try {
    await work(emit, AbortSignal.any([stopping.signal, ...(given ? [given] : [])]));
  } finally {
    hasEnded = true;
  }
  await pending.settle(given);
  if (recap === undefined) throw failedError('the run ended without a recap');
  const { durationMs, hosts, interrupted = [] } = recap;
  const exitCode = thrownByListener ? EXIT.unexpected : recap.exitCode;
  const late = thrownByListener && eventError(thrownByListener);
  if (late && !errors.some(({ what }) => what === late.what)) errors.push(late);
  return {
    exitCode,
    errors: errorsFor(exitCode, errors, lastWarning()),
    warnings,
    durationMs,
    hosts,
    tasks: tasks.all,
    interrupted,
  };
}

/** The promises that asynchronous listeners have returned. */
class PendingListeners {
  readonly #pending = new Set<Promise<unknown>>();
  #hasRunEnded = false;

  /** A rejection after the end of the run becomes a process warning. */
  add(promise: Promise<unknown>, onRejected: (thrown: unknown) => void): void {
    const settled: Promise<unknown> = promise
      .catch((thrown: unknown) => {
        if (!this.#hasRunEnded) return onRejected(thrown);
        process.emitWarning(`ts-play: onEvent failed after the run: ${withoutSecrets(messageOf(thrown))}`);
      })
      .finally(() => this.#pending.delete(settled));
    this.#pending.add(settled);
  }

  /** Waits for all promises, unless the run is interrupted. */
  async settle(interrupt: AbortSignal | undefined): Promise<void> {
    if (this.#pending.size > 0) {
      const done = new AbortController();
      const signal = AbortSignal.any([done.signal, ...(interrupt ? [interrupt] : [])]);
      const timeout = setTimeout(TIMEOUT_MS, undefined, { signal }).catch(() => {});
      await Promise.race([Promise.all(this.#pending), timeout]);
      done.abort();
    }
    this.#hasRunEnded = true;
  }
}

/** The `task` event of one task on one host, with what its script printed. After a retry, that of the last attempt. */
export type TaskResult = Extract<RunEvent, { type: 'task' }> & {
  /** Without secrets, and without the last newline. Missing, like `stderr`, if the task printed nothing on either. */
  readonly stdout?: string | undefined;
  readonly stderr?: string | undefined;
  /** True if the output is past a limit of recorded output: a note in it replaces what is left out. */
  readonly truncated?: boolean | undefined;
};

/** Joins the events of tasks with their output. */
class TaskResults {
  readonly all: TaskResult[] = [];
  readonly #lines = new Map<string, Record<'stdout' | 'stderr', string[]>>();
  readonly #cap = new OutputCap(({ event }) => {
    if (event.type !== 'output') return;
    const lines = this.#lines.getOrInsertComputed(event.id, () => ({ stdout: [], stderr: [] }));
    lines[event.stream].push(event.line);
  });

  take(event: RunEvent): void {
    if (event.type === 'output') this.#cap.take({ at: 0, event });
    if (event.type !== 'applying' && event.type !== 'task') return;
    const truncated = this.#cap.close(event.id);
    const lines = this.#lines.get(event.id);
    this.#lines.delete(event.id);
    if (event.type === 'applying') return;
    const output = lines && { stdout: lines.stdout.join('\n'), stderr: lines.stderr.join('\n') };
    this.all.push(output ? { ...event, ...output, ...(truncated && { truncated }) } : event);
  }
}
