import { setTimeout as sleep } from 'node:timers/promises';
import { orAborted } from '../../connection/abort.ts';
import { continuationTitle } from '../../model/flow/with-result.ts';
import type { Assessment, Task, Wait } from '../../model/task.ts';
import type { StepRecords } from '../../undo/record/step-records.ts';
import { asPlayError } from '../../util/errors.ts';
import { withConsequences } from '../predict/consequences.ts';
import { foresee } from '../predict/foresee.ts';
import { Prediction } from '../predict/prediction.ts';
import type { Shell } from '../schedule/hosts/shells.ts';
import { Answers } from './answers.ts';
import { Applier } from './applier.ts';
import { Assessor, type StepParts } from './assessor.ts';
import { BeforeWait } from './before-wait.ts';
import { Blocks } from './blocks.ts';
import type { Calls } from './calls/calls.ts';
import { withPending } from './failures.ts';
import type { ConvergeOptions } from './options.ts';
import type { TaskOutcome } from './outcome.ts';
import { Results } from './results.ts';
import { resultOf } from './script-result.ts';
import { StepMarkers } from './step-markers.ts';
import { endTemporaryState } from './temporary-states.ts';
import { waitUntilNothingDiffers } from './wait.ts';

type Outcome = Omit<TaskOutcome, 'durationMs'>;

export type { ConvergeOptions };

/**
 * Runs the tasks on one host, in order, and stops at the first failure that is neither ignored nor rescued.
 * One round trip probes all tasks. An answer is valid only until the next change on the host. A task counts as changed only
 * if its probe finds no difference after the change.
 * @returns false if the host failed
 * @throws PlayError `unreachable` or `aborted`; failed tasks are reported through `progress` instead
 */
export async function converge(tasks: readonly Task[], options: ConvergeOptions): Promise<boolean> {
  // Whatever selects a task of `confirmed` also selects its end.
  const selected = (task: Task): boolean =>
    task.confirmed === undefined || task.confirmed.part === 'task'
      ? options.selected(task)
      : tasks.some(
          (each) =>
            each.confirmed?.part === 'task' && each.confirmed.of === task.confirmed?.of && selected(each),
        );
  return new Convergence([...tasks], { ...options, selected }).run();
}

class Convergence {
  readonly #options: ConvergeOptions;
  readonly #blocks: Blocks;
  readonly #answers: Answers;
  readonly #prediction: Prediction;
  readonly #results: Results;
  readonly #beforeWait: BeforeWait;
  readonly #markers: StepMarkers;
  readonly #assessor: Assessor;
  readonly #applier: Applier;
  #records: StepRecords | undefined;
  #calls: Calls | undefined;
  /** The last error that started a rescue. */
  #rescued: TaskOutcome['error'];
  /** All parts share this list, and see what is inserted. */
  readonly #tasks: Task[];
  readonly #replies: StepParts['replies'] = new Map();

  constructor(tasks: Task[], options: ConvergeOptions) {
    const { selected, progress } = options;
    this.#options = options;
    this.#tasks = tasks;
    this.#markers = new StepMarkers(tasks, options.turns.steps, (text) => progress.warn(text));
    this.#prediction = new Prediction(options.pendingChanges, options.isSelfContained);
    this.#results = new Results(tasks.length, progress);
    this.#blocks = new Blocks(tasks, {
      selected,
      run: (index, task) => this.#runTask(index, task),
      skip: (index, reason) => this.#results.skip(index, reason),
    });
    this.#answers = new Answers(tasks, options, {
      isNext: (task) => this.#blocks.isNext(task),
      isConfirmed: options.isConfirmed ?? (() => options.confirm === undefined),
      before: (task) => this.#markers.before(task),
    });
    const run = (index: number, task: Task) => this.#timed(index, task);
    this.#beforeWait = new BeforeWait({
      tasks,
      selected,
      answers: this.#answers,
      results: this.#results,
      progress,
      run,
    });
    this.#assessor = new Assessor(this.#parts);
    this.#applier = new Applier({
      ...this.#parts,
      assessor: this.#assessor,
      records: () => this.#records,
      notifiedBy: (task) => this.#beforeWait.notifiedBy(task),
    });
  }

  get #parts(): StepParts {
    return {
      tasks: this.#tasks,
      options: this.#options,
      answers: this.#answers,
      markers: this.#markers,
      prediction: this.#prediction,
      replies: this.#replies,
    };
  }

  async run(): Promise<boolean> {
    try {
      const isOk = await this.#blocks.run();
      if (!isOk) this.#results.skipRest();
      return isOk;
    } finally {
      this.#markers.end();
      this.#results.reportHeld();
      const fate = await this.#records?.abandon();
      if (fate !== undefined) this.#options.progress.warn(fate);
    }
  }

  /** @returns false if the task failed, or a handler that had to run before it */
  async #runTask(index: number, task: Task): Promise<boolean> {
    // A handler that already ran before a wait.
    if (this.#results.isReported(index)) return true;
    const { check, selected } = this.#options;
    if (selected(task)) {
      if (task.flushesHandlers && check) await this.#beforeWait.predict(index);
      if (task.flushesHandlers && !check && !(await this.#beforeWait.flush(index))) return false;
      if (task.wait !== undefined && !check && !(await this.#beforeWait.runDue(index))) return false;
    }
    const outcome = await this.#timed(index, task);
    if (!this.#results.report(index, outcome)) return false;
    return task.continuation && selected(task) ? this.#continue(index, task, outcome) : true;
  }

  /** Inserts the tasks of `withResult`. If they can't be known, one result stands for them. @returns false if that is a failure */
  async #continue(index: number, task: Task, outcome: TaskOutcome): Promise<boolean> {
    const { check, after, isOver, signal } = this.#options;
    if (isOver || (!check && outcome.status === 'skipped')) return true;
    const { continuation: _, ...rest } = task;
    const standIn = {
      ...rest,
      type: 'result',
      title: continuationTitle(task),
      options: {},
      claims: {},
      resources: [],
    };
    const report = (own: Outcome) => {
      this.#insert(index + 1, [standIn]);
      return this.#results.report(index + 1, { ...own, durationMs: 0 });
    };
    const isKnown = outcome.status === 'ok' && !(outcome.reply && this.#prediction.awaited(task));
    if (check && !isKnown)
      return report(this.#prediction.unknown(standIn, 'check mode does not know its result'));
    try {
      const more = (await after?.(task, resultOf(task, outcome, this.#replies.has(task)))) ?? [];
      const isHandler = ({ type }: Task) => type === 'handler';
      this.#insert(
        index + 1,
        more.filter((each) => !isHandler(each)),
      );
      this.#insert(this.#tasks.length, more.filter(isHandler));
      return true;
    } catch (thrown) {
      const error = asPlayError(thrown, 'failed', { task: standIn.title });
      if (error.kind === 'aborted' || error.kind === 'unreachable' || signal?.aborted) throw error;
      if (this.#blocks.isRescued) this.#rescued = error;
      return report({ status: this.#blocks.isRescued ? 'rescued' : 'failed', changes: [], error });
    }
  }

  #insert(at: number, tasks: readonly Task[]): void {
    if (tasks.length === 0) return;
    this.#tasks.splice(at, 0, ...tasks);
    for (const each of [this.#answers, this.#results, this.#beforeWait])
      each.inserted({ at, count: tasks.length });
    this.#blocks.insert(at, tasks);
    this.#markers.add(tasks);
    this.#options.progress.inserted?.(at, tasks);
  }

  async #timed(index: number, task: Task): Promise<TaskOutcome> {
    const started = performance.now();
    const { around, selected } = this.#options;
    const work = () => this.#attempts(index, task);
    const outcome = await (around && selected(task) ? around(task, work) : work());
    const durationMs = Math.round(performance.now() - started);
    endTemporaryState(task, outcome.status);
    if (outcome.status !== 'failed') return { ...outcome, durationMs };
    if (this.#blocks.isRescued && !task.options.ignoreFailure) this.#rescued = outcome.error;
    const status = this.#blocks.isRescued ? 'rescued' : 'failed';
    return { ...outcome, status: task.options.ignoreFailure ? 'ignored' : status, durationMs };
  }

  async #attempts(index: number, task: Task): Promise<Outcome> {
    const { check, progress, signal } = this.#options;
    const { attempts = 1, delay = 0 } = task.options.retry ?? {};
    for (let attempt = 1; ; attempt += 1) {
      this.#replies.set(task, null);
      const outcome = await this.#task(index, task);
      const reply = this.#replies.get(task);
      if (outcome.status !== 'failed' || attempt >= attempts || check)
        return reply ? { ...outcome, reply } : outcome;
      progress.applied(index);
      progress.warn(
        `"${task.title}" failed: ${outcome.error?.what}; attempt ${attempt + 1} of ${attempts} begins in ${delay} s`,
      );
      await orAborted(sleep(delay * 1000, undefined, { signal }), signal);
      this.#shellOf(task).outdate();
      this.#answers.dropAfterChange();
    }
  }

  async #task(index: number, task: Task): Promise<Outcome> {
    if (!this.#options.selected(task)) {
      const reason = this.#options.whyOmitted?.(task) ?? 'excluded by --tags or --skip-tags';
      return { status: 'skipped', changes: [], reason };
    }
    try {
      if (task.say) {
        const text = task.say(this.#rescued);
        this.#options.progress.show?.(index, text);
        return { status: 'ok', changes: [] };
      }
      this.#options.turns.downloads.reserve(task, this.#options.host);
      if (task.confirmed && !this.#options.check) {
        this.#records ??= await this.#options.records?.();
        if (task.confirmed.part === 'decide') return await this.#decide();
        this.#records?.enter(task.confirmed.of, task.confirmed.part === 'flush');
      }
      if (task.call) {
        this.#calls ??= await this.#loadCalls();
        return await this.#calls.run({ index, task, call: task.call });
      }
      const assessment = await this.#assessor.assess(index, task);
      const { changes, warnings = [] } = assessment;
      for (const text of warnings) this.#options.progress.warn(text);
      if (this.#options.check) {
        await foresee(task, assessment, this.#prediction.pending(task), this.#shellOf(task));
        const whole = await withConsequences(task, assessment, this.#shellOf(task), true);
        return this.#withBasis(task, whole, this.#prediction.of(task, whole));
      }
      if (changes.length === 0) return { status: 'ok', changes };
      if (task.wait) {
        await this.#waitFor(index, task, task.wait);
        return { status: 'ok', changes: [] };
      }
      this.#records ??= await this.#options.records?.();
      const made = await this.#applier.inTurn(index, task);
      if (made === undefined) return { status: 'skipped', changes: [], reason: 'not confirmed' };
      return { status: made.length === 0 ? 'ok' : 'changed', changes: made };
    } catch (thrown) {
      const error = asPlayError(thrown, 'failed', { task: task.title });
      if (error.kind !== 'failed') throw error;
      if (task.say) return { status: 'failed', changes: [], error };
      if (this.#options.check) return this.#prediction.failed(task, error);
      if (await this.#answers.endSeries())
        this.#options.progress.warn(
          `later tasks have run: the function expects of the type ${task.type} accepts a wrong state`,
        );
      const pending = task.type === 'handler' || task.wait ? [] : this.#beforeWait.pending(index);
      return { status: 'failed', changes: [], error: withPending(error, pending) };
    }
  }

  async #loadCalls(): Promise<Calls> {
    const { Calls } = await import('./calls/calls.ts');
    return new Calls({
      ...this.#parts,
      isNext: (task) => this.#blocks.isNext(task),
      notifiedBy: (task) => this.#beforeWait.notifiedBy(task),
      records: async () => (this.#records ??= await this.#options.records?.()),
    });
  }

  async #decide(): Promise<Outcome> {
    await this.#answers.endSeries();
    try {
      await this.#records?.decide();
      return { status: 'ok', changes: [] };
    } catch (thrown) {
      // The host may have reverted.
      this.#answers.drop();
      throw thrown;
    }
  }

  #withBasis(task: Task, assessment: Assessment, outcome: Outcome): Outcome {
    const { basis } = this.#options;
    if (basis === undefined || outcome.status !== 'changed') return outcome;
    return { ...outcome, basis: basis(assessment, task) };
  }

  async #waitFor(index: number, task: Task, wait: Wait): Promise<void> {
    await this.#beforeWait.runRest(index);
    const { progress, signal, endsWaits } = this.#options;
    progress.applying(index);
    const look = async () => this.#assessor.read(await this.#answers.alone(index), task).changes;
    await waitUntilNothingDiffers(wait, {
      look,
      shell: this.#options.shell(undefined),
      signals: [signal, endsWaits],
    });
    // While it waited, others may have changed anything.
    this.#shellOf(task).outdate();
    this.#answers.drop();
  }

  #shellOf({ options }: Task): Shell {
    return this.#options.shell(options.on);
  }
}
