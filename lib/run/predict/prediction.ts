import { isHandlerTask, notified } from '../../model/handler.ts';
import { isLacking } from '../../model/programs.ts';
import type { Basis } from '../../model/results/events.ts';
import type { Assessment, Change, Pending, Task } from '../../model/task.ts';
import { causeOf, type PlayError } from '../../util/errors.ts';
import { someOf } from '../../util/text/some-of.ts';
import { OK, type Outcome, unknown } from '../converge/outcome.ts';
import type { PendingChanges } from './pending-changes.ts';

/** Advice at the end of an error. It would be wrong if an earlier task creates what is missing. */
const ADVICE = /: (?:add .* before it|(?:set \w+: true|create it|install|give link|use one of) .*)$/;

/** Predicts the results of one host's tasks in check mode. Call it for each task, in order. */
export class Prediction {
  readonly #pendingChanges: (on: string | undefined) => PendingChanges;
  /** Handlers that would be notified. */
  readonly wouldNotify = new Set<string>();
  /** Handlers of tasks that could not be predicted, with the title of the task. */
  readonly mayNotify = new Map<string, string>();
  /** Handlers of tasks that are `ok` now, with the earlier tasks that may change that. */
  readonly doubts = new Map<string, readonly string[]>();
  readonly #isSelfContained: boolean;

  /** @param pendingChanges the predicted changes of the host itself, or of the host that a task's `on` names */
  constructor(pendingChanges: (on: string | undefined) => PendingChanges, isSelfContained = false) {
    this.#pendingChanges = pendingChanges;
    this.#isSelfContained = isSelfContained;
  }

  /** The earlier tasks that would or might change the task's host. */
  pending(task: Task): readonly Pending[] {
    return this.#of(task).pending;
  }

  /** The earlier task that this one may depend on: on the host that it changes, or among the tasks of its own host. */
  awaited(task: Task): string | undefined {
    return this.#of(task).awaited(task) ?? this.#pendingChanges(undefined).awaited(task);
  }

  /** Whether earlier tasks would already have made all changes of this one. */
  isCovered(task: Task): boolean {
    return this.#of(task).covers(task);
  }

  /** Records a task that would make these changes. */
  changed(
    task: Task,
    { changes, leaves, notifies, dependsOn: own = [] }: Omit<Assessment, 'state' | 'apply'>,
    basis?: Basis,
  ): Outcome {
    // A plan must allow for another starting state, such as the default configuration that a package installs.
    const hasState = basis && !task.always && !isHandlerTask(task);
    const causes = hasState ? this.#of(task).doubt(task, { changes }, this.#isSelfContained) : [];
    const dependsOn = [...new Set([...own, ...causes])];
    this.#record({ ...task, resources: leaves?.() ?? task.resources }, changes);
    if (notifies !== false) for (const handler of notified(task)) this.wouldNotify.add(handler.name);
    return { status: 'changed', changes, basis, ...(dependsOn.length > 0 && { dependsOn }) };
  }

  /** Predicts the result of a task that failed in check mode. It is unknown if an earlier change could be the reason. */
  failed(task: Task, error: PlayError): Outcome {
    const awaited = isLacking(error.what) ? this.#of(task).installer : this.awaited(task);
    const cause = causeOf(error) ?? causeOf(error.cause);
    const isCertain =
      cause?.name === 'written-text' ||
      (cause?.name === 'existing-path' && !this.#of(task).mayAlter(cause.subject));
    if (awaited === undefined || isCertain) return { status: 'failed', changes: [], error };
    const first = this.#of(task).firstWithError.get(error.what);
    if (first !== undefined) return this.unknown(task, `for the same reason as "${first}"`);
    // A missing program or server affects many tasks, so its error is shown once for each host.
    if (!task.isAuxiliary) this.#of(task).firstWithError.set(error.what, task.title);
    const providers = this.#of(task).providers(task, error.what);
    const isProvided = providers.length > 0 || this.#of(task).installer !== undefined;
    const titles = (providers.length > 0 ? providers : [awaited]).map((title) => `"${title}"`);
    return this.unknown(
      task,
      `${isProvided ? error.what.replace(ADVICE, '') : error.what}; it may depend on ${someOf(titles, 3)}`,
    );
  }

  /** A task that matches the host now is `ok`. Its outcome names the earlier tasks that may change that. */
  unchanged(task: Task, found?: Assessment): Outcome {
    const discarder = this.#of(task).discarder(task);
    if (discarder !== undefined) return this.unknown(task, `"${discarder}" would remove or replace its file`);
    // Without an assessment nobody knows what the task reads, so any earlier change may affect it.
    const causes = found
      ? this.#of(task).doubt(task, found, this.#isSelfContained)
      : (this.awaited(task) ?? []);
    const dependsOn = [...new Set([found?.dependsOn ?? [], causes].flat())];
    if (dependsOn.length === 0) return OK;
    // An upgrade may find packages after all, and then affects later tasks.
    if (found?.dependsOn?.length) this.#record(task);
    for (const { name } of notified(task)) this.doubts.set(name, dependsOn);
    return { ...OK, dependsOn };
  }

  /** Marks an outcome as an estimate, because these earlier tasks may rewrite the task's sources. */
  estimated(task: Task, outcome: Outcome, writers: readonly string[]): Outcome {
    const dependsOn = [...new Set([...(outcome.dependsOn ?? []), ...writers])];
    for (const { name } of notified(task)) this.doubts.set(name, dependsOn);
    return { ...outcome, dependsOn, basis: outcome.basis && { ...outcome.basis, goal: undefined } };
  }

  /** Records a task whose result can't be predicted. */
  unknown(task: Task, reason: string): Outcome {
    this.#record(task);
    for (const { name } of notified(task)) this.mayNotify.set(name, task.title);
    return unknown(reason);
  }

  #of({ options }: Task): PendingChanges {
    return this.#pendingChanges(options.on);
  }

  #record(task: Task, changes?: readonly Change[]): void {
    this.#of(task).record(task, this.#isSelfContained, changes);
    if (task.options.on !== undefined) this.#pendingChanges(undefined).elsewhere(task);
  }
}
