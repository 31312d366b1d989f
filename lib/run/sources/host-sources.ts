import { existsSync } from 'node:fs';
import type { Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { asInputError, PlayError } from '../../util/errors.ts';
import { sourceFields } from './host-copies.ts';
import { hasFailureHandling, warnOfMissingSource } from './missing-source.ts';
import type { StepBuilds } from './step-builds.ts';
import { type ControllerWrite, canAffect, omittedWrites } from './writes.ts';

interface SourceContext {
  /** The run's writes on the controller so far. In check mode, they are only predicted. */
  readonly writes: ControllerWrite[];
  readonly builds: StepBuilds;
  readonly check: boolean;
  writeOf(task: Task): ControllerWrite | undefined;
  warn(text: string): void;
}

/** Keeps the tasks of one host's step up to date with their sources. Without a write on the controller, nothing is read twice. */
export class HostSources {
  readonly context: SourceContext;
  /** The earlier tasks with `once` that another host should have run, and that have not succeeded. */
  readonly failedTasks: Task[] = [];
  /** How many of the run's writes preceded the last reading of a task's sources. */
  readonly #readAfter = new Map<Task, number>();

  constructor(context: SourceContext) {
    this.context = context;
  }

  /** Reads the sources that earlier steps have written. @throws PlayError `failed` for a source that no task can create */
  begin(tasks: readonly Task[]): void {
    for (const task of tasks) this.refresh(task);
    for (const task of tasks) this.#requireSource(task, tasks);
  }

  /**
   * Checks the remaining tasks again when the tasks of a `withResult` have become known.
   * @throws PlayError `failed` for a missing source that no task can create
   */
  checkRemaining(tasks: readonly Task[]): void {
    for (const task of tasks)
      if (task.sources?.error && !task.sources.paths.some(existsSync)) this.#requireSource(task, tasks);
  }

  #requireSource(task: Task, tasks: readonly Task[]): void {
    const { sources } = task;
    if (!sources?.error || hasFailureHandling(task, tasks) || this.predictedWrites(task).length > 0) return;
    const earlier = tasks.slice(0, tasks.indexOf(task));
    // A guard stops the host, and explains why a source is missing.
    if (earlier.some((other) => hasTrait(other, 'alwaysFails') || this.#canBuild(other, task))) return;
    if (!earlier.some((other) => other.continuation))
      throw new PlayError({ ...sources.error.toTrouble(), kind: 'failed' });
    warnOfMissingSource(sources.error, this.context.warn);
  }

  /** The task that another host has failed to run, and that may build this task's sources. */
  failedBuild(task: Task): Task | undefined {
    return this.failedTasks.find((other) => this.#canBuild(other, task));
  }

  /**
   * Reads a task's sources again if they may have changed. The task is updated in place, because reports, rollback records and
   * executors identify it by reference.
   * @returns whether it was updated
   */
  refresh(task: Task): boolean {
    const { sources } = task;
    if (!sources || !(sources.error || this.#isWritten(task))) return false;
    this.#readAfter.set(task, this.context.writes.length);
    try {
      Object.assign(task, sourceFields(sources.reread()));
    } catch (thrown) {
      Object.assign(task, { sources: { ...sources, error: asInputError(thrown) }, isVerifiable: false });
    }
    return true;
  }

  /** In check mode: the earlier tasks that did not run, but may write the task's sources. */
  predictedWrites({ sources }: Task): readonly ControllerWrite[] {
    const { check, writes } = this.context;
    if (!check || !sources) return [];
    return [...writes, ...(sources.error ? omittedWrites().values() : [])].filter((write) =>
      canAffect(write, sources),
    );
  }

  /** Whether the task must not be sent before its turn, because its sources may differ by then. */
  isOutdated(task: Task): boolean {
    return this.failedBuild(task) !== undefined || this.#isWritten(task);
  }

  #isWritten(task: Task): boolean {
    const { check, writes } = this.context;
    const { sources } = task;
    if (check || !sources) return false;
    return writes.slice(this.#readAfter.get(task)).some((write) => canAffect(write, sources));
  }

  #canBuild(other: Task, { sources }: Task): boolean {
    const write = this.context.writeOf(other);
    return write !== undefined && sources !== undefined && canAffect(write, sources);
  }
}
