import { hasFailed, type TaskOutcome } from './outcome.ts';
import type { Progress } from './progress.ts';
import { type Insertion, shift } from './shift.ts';

/**
 * Reports the result of each task of one host's step once. The runs of a handler are combined, except in blocks and around
 * failures, where their order matters.
 */
export class Results {
  #count: number;
  readonly #progress: Progress;
  readonly #reported = new Set<number>();
  /** Handlers that have a reported run, and may run again. */
  readonly #repeatable = new Set<number>();
  /** Results that are not reported yet. */
  readonly #held = new Map<number, TaskOutcome>();

  constructor(count: number, progress: Progress) {
    this.#count = count;
    this.#progress = progress;
  }

  inserted(insertion: Insertion): void {
    shift(insertion, this.#reported, this.#repeatable, this.#held);
    this.#count += insertion.count;
  }

  isReported(index: number): boolean {
    return this.#reported.has(index);
  }

  /** Keeps the result of a task for later, because the task may have to run again. */
  hold(index: number, outcome: TaskOutcome): void {
    const held = this.#held.get(index);
    this.#held.set(index, held ? combined(held, outcome) : outcome);
    this.#progress.applied(index);
  }

  /** Reports one run of a handler now. A later run gets its own result. */
  reportRun(index: number, outcome: TaskOutcome): void {
    this.#emit(index, outcome);
    this.#repeatable.add(index);
  }

  /** @returns false if the task failed */
  report(index: number, outcome: TaskOutcome): boolean {
    this.#reported.add(index);
    this.#emit(index, outcome);
    return !hasFailed(outcome);
  }

  #emit(index: number, outcome: TaskOutcome): void {
    const held = this.#held.get(index);
    this.#held.delete(index);
    if (hasFailed(outcome)) this.reportHeld();
    const whole = held ? combined(held, outcome) : outcome;
    const hasRun = whole.status !== 'ok' && whole.status !== 'skipped';
    if (hasRun || !this.#repeatable.has(index)) this.#progress.done(index, whole);
  }

  /** Reports a task as skipped, unless its result was already reported. */
  skip(index: number, reason: string): void {
    if (!this.#reported.has(index))
      this.report(index, { status: 'skipped', changes: [], reason, durationMs: 0 });
  }

  /** After a failure: reports the held results, and all other tasks as skipped. */
  skipRest(): void {
    this.reportHeld();
    for (let index = 0; index < this.#count; index += 1) this.skip(index, 'an earlier task failed');
  }

  /** Reports the held results. Must be called even if the step ends with an error. */
  reportHeld(): void {
    for (const [index, outcome] of this.#held) {
      this.#held.delete(index);
      this.#repeatable.add(index);
      this.#progress.done(index, outcome);
    }
  }
}

/** Combines the results of two runs of one task. */
function combined(first: TaskOutcome, second: TaskOutcome): TaskOutcome {
  const durationMs = first.durationMs + second.durationMs;
  return { ...(hasFailed(second) ? second : first), durationMs };
}
