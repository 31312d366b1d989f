import { createHash } from 'node:crypto';
import { isAwaitedOnce, isOnceBarrier } from '../../model/flow/once.ts';
import { continuationTitle } from '../../model/flow/with-result.ts';
import { isHandlerTask } from '../../model/handler.ts';
import { strictError } from '../../model/results/strict.ts';
import type { Task } from '../../model/task.ts';
import { counted } from '../../util/counted.ts';
import { PlayError } from '../../util/errors.ts';
import { OK, type Outcome } from '../converge/outcome.ts';
import { FINISHED } from '../prepare/steps/omissions.ts';
import { hasOnceBarriers } from '../prepare/steps/stage.ts';
import type { StepBuilds } from '../sources/step-builds.ts';
import type { LaidOutStage } from './play-batch.ts';
import type { Running } from './running.ts';
import { strictWarn } from './strict-context.ts';

/**
 * The tasks with `once` in one host's step. With `strict`, the first host records their results, and the other hosts wait for
 * these at their barriers. Without it, a failure is a warning.
 */
export class OnceTasks {
  readonly #laid: LaidOutStage;
  readonly #running: Running;
  readonly #builds: StepBuilds;
  readonly #isFirst: boolean;
  /** The key of the step's own result, which counts for the tasks that the first host has not run. Undefined in a play's `undo`. */
  readonly #step: string | undefined;
  readonly #titles = new Map<string, number>();
  /** By key: the tasks whose result includes their follow-up tasks, which have not finished yet. */
  readonly #open = new Map<string, Task>();

  constructor(host: string, laid: LaidOutStage, running: Running, builds: StepBuilds) {
    const { planned, owner, index } = laid.stage;
    const play = running.plays.indexOf(planned);
    this.#laid = laid;
    this.#running = running;
    this.#builds = builds;
    this.#isFirst = host === laid.first && play >= 0;
    this.#step =
      play < 0 ? undefined : [play, planned.roles.findIndex(({ vars }) => vars === owner), index].join();
  }

  /** Runs any task of the step, and records what its outcome means for the other hosts. */
  async record(task: Task, work: () => Promise<Outcome>): Promise<Outcome> {
    if (!this.#isFirst) return work();
    for (const [key, source] of isHandlerTask(task) ? [] : this.#open)
      if (!task.follows?.includes(continuationTitle(source))) this.#settle(key, true);
    const own = isAwaitedOnce(task) ? this.#keyOf(task) : undefined;
    if (own) this.#open.set(own, task);
    const outcome = await work();
    if (outcome.status === 'failed' && !task.options.ignoreFailure)
      for (const [key, { title }] of this.#open) this.#fail(key, title);
    else if (own && !task.continuation) this.#settle(own, true);
    return outcome;
  }

  /** Records the result of the whole step. */
  end(isOk: boolean): void {
    if (!this.#isFirst || !this.#step) return;
    const { tasks, first = '', whyOmitted } = this.#laid;
    // After a resume, an earlier run may have finished the tasks that have no result.
    const isResumed = tasks.get(first)?.some((task) => whyOmitted(first, task) === FINISHED);
    if (isOk && !isResumed) this.#settle(`${this.#step} complete`, true);
    this.#settle(this.#step, isOk);
  }

  /** The outcome of a barrier; undefined for other tasks. */
  async pass(task: Task): Promise<Outcome | undefined> {
    if (!isOnceBarrier(task)) return undefined;
    if (this.#step === undefined) return OK;
    const { first = '' } = this.#laid;
    const { onceResults } = this.#running;
    const own = this.#keyOf(task);
    const keys = [own, this.#step];
    const result = () => keys.flatMap((key) => onceResults.get(key) ?? [])[0];
    await this.#builds.waitFor(first, () => result() !== undefined);
    const isAbsent = !onceResults.has(own) && onceResults.has(`${this.#step} complete`);
    if (result() && !isAbsent) return OK;
    const { cause: _, ...trouble } = strictError(
      isAbsent
        ? 'this task runs only once, but the first host has run no task with this title: give every host the task, with the same title, or move it to a play for the hosts that need it'
        : 'this task runs only once, and has not succeeded on the first host',
      'failed-once',
    ).toTrouble();
    return { status: 'failed', changes: [], error: new PlayError({ ...trouble, kind: 'failed' }) };
  }

  #fail(key: string, title: string): void {
    const { use, planned } = this.#laid.stage;
    this.#settle(key, false);
    const text = `"${title}" runs only once and has failed, but the other hosts continue: set strict: true to stop them`;
    if (!this.#running.options.strict && planned.hosts.length > 1)
      strictWarn(this.#running, use)(text, 'failed-once');
  }

  #settle(key: string, isOk: boolean): void {
    this.#open.delete(key);
    if (!hasOnceBarriers(this.#running.options)) return;
    this.#running.onceResults.set(key, isOk);
    this.#builds.wake();
  }

  /** A hash, because executors store the keys, and a title may be confidential. */
  #keyOf({ title }: Task): string {
    const name = [this.#step, counted(this.#titles, title), title].join();
    return createHash('sha256').update(name).digest('hex').slice(0, 12);
  }
}
