import { byHandlerOrder } from '../../model/handler.ts';
import type { Task } from '../../model/task.ts';
import type { Answers } from './answers.ts';
import { hasFailed, type TaskOutcome } from './outcome.ts';
import { PendingHandlers } from './pending-handlers.ts';
import type { Progress } from './progress.ts';
import type { Results } from './results.ts';
import type { Insertion } from './shift.ts';

export interface BeforeWaitOptions {
  readonly tasks: readonly Task[];
  readonly selected: (task: Task) => boolean;
  readonly answers: Answers;
  readonly results: Results;
  readonly progress: Progress;
  /** Checks a task and applies it if needed. */
  readonly run: (index: number, task: Task) => Promise<TaskOutcome>;
}

/**
 * Runs the pending handlers of one host's step before its tasks that wait. If such a task waited for something that a later
 * handler does, it would always time out, and the handler would never run.
 */
export class BeforeWait {
  readonly #options: BeforeWaitOptions;
  readonly #pending: PendingHandlers;

  constructor(options: BeforeWaitOptions) {
    this.#options = options;
    this.#pending = new PendingHandlers(options.tasks, options.selected);
  }

  inserted(insertion: Insertion): void {
    this.#pending.inserted(insertion);
  }

  /** Call it before a task changes something. */
  notifiedBy(task: Task): void {
    this.#pending.notifiedBy(task);
  }

  /** The names of the pending handlers that tasks before this index notify, as far as known without another round trip. */
  pending(index: number): readonly string[] {
    return this.#handlers(index).flatMap(([place, handler]) =>
      this.#pending.isDue(place) || this.#isLeftOver(place, handler) ? [handler.title] : [],
    );
  }

  /**
   * Runs the pending handlers before the wait is checked: those notified in this run, and those left from an earlier run.
   * One exception: a handler that is left from an earlier run stays pending if a task after the wait notifies it too. That
   * task may be about to fix the configuration; with the broken one, the handler would fail and take the service down.
   * @returns false if a handler failed
   */
  async runDue(wait: number): Promise<boolean> {
    for (const [place, handler] of this.#handlers(wait)) {
      const isNotifiedLater = !this.#pending.isDue(place) && this.#pending.isNotifiedAfter(wait, place);
      if (isNotifiedLater || !(await this.#isPending(place, handler, wait))) continue;
      const outcome = await this.#options.run(place, handler);
      if (hasFailed(outcome)) {
        // After a rescue the handler is still pending, so it runs again.
        if (outcome.status === 'rescued') this.#options.results.reportRun(place, outcome);
        else this.#options.results.report(place, outcome);
        return false;
      }
      this.#finished(place, outcome, wait);
    }
    return true;
  }

  /** For `flushHandlers`: runs all pending handlers of earlier tasks. @returns false if a handler of {@link runDue} failed */
  async flush(place: number): Promise<boolean> {
    if (!(await this.runDue(place))) return false;
    await this.runRest(place);
    return true;
  }

  /** For `flushHandlers` in check mode: reports the handlers that would run there. Later tasks may notify the others. */
  async predict(flush: number): Promise<void> {
    for (const [place, handler] of this.#handlers(flush)) {
      if (this.#options.results.isReported(place)) continue;
      const outcome = await this.#options.run(place, handler);
      if (outcome.status === 'changed') this.#options.results.report(place, outcome);
    }
  }

  /** If the wait's condition is false: runs the handlers that {@link runDue} skipped. If one fails, it runs again later. */
  async runRest(wait: number): Promise<void> {
    const { progress, run, tasks } = this.#options;
    for (const [place, handler] of this.#handlers(wait)) {
      if (!(await this.#isPending(place, handler, wait))) continue;
      const outcome = await run(place, handler);
      if (!hasFailed(outcome)) {
        this.#finished(place, outcome, wait);
        continue;
      }
      progress.applied(place);
      const why = [outcome.error?.what, outcome.error?.why].filter(Boolean).join(': ');
      progress.warn(
        `"${handler.title}", pending from an earlier run, ran before "${tasks[wait]?.title}" and failed: ${why}. It runs again after the tasks that notify it.`,
      );
    }
  }

  #finished(place: number, outcome: TaskOutcome, wait: number): void {
    this.#pending.ran(place);
    if (outcome.status !== 'changed') return;
    const { results, tasks } = this.#options;
    const mayRunAgain = this.#pending.isNotifiedAfter(wait, place) || this.#pending.isContinuedAfter(wait);
    if (!mayRunAgain) results.report(place, outcome);
    else if (tasks[wait]?.blocks?.length) results.reportRun(place, outcome);
    else results.hold(place, outcome);
  }

  #handlers(wait: number): readonly (readonly [number, Task])[] {
    const compare = byHandlerOrder(this.#options.tasks);
    const handlers = this.#pending.before(wait).flatMap((place) => {
      const handler = this.#options.tasks[place];
      return handler ? [[place, handler] as const] : [];
    });
    return handlers.sort(([, a], [, b]) => compare(a, b));
  }

  async #isPending(place: number, handler: Task, wait: number): Promise<boolean> {
    if (this.#pending.isDue(place)) return true;
    const { answers } = this.#options;
    // If nothing was read yet, reading the wait's state also reads those of the handlers.
    if (answers.first(place) === undefined) await answers.of(wait);
    if (answers.first(place) === undefined) await answers.of(place);
    return this.#isLeftOver(place, handler);
  }

  /**
   * Whether the handler is pending from an earlier run. The first answer about its marker is enough, so this needs no round
   * trip of its own. If the marker could not be read, the handler fails later, when its own turn comes.
   */
  #isLeftOver(place: number, handler: Task): boolean {
    const answer = this.#options.answers.first(place);
    if (this.#pending.hasRun(place) || answer === undefined) return false;
    return handler.assess(answer, []).changes.length > 0;
  }
}
