import { setTimeout as sleep } from 'node:timers/promises';
import { orAborted } from '../../connection/abort.ts';
import type { Answer } from '../../host/look.ts';
import type { ApplyOptions } from '../../host/session-options.ts';
import type { Reply } from '../../model/fact.ts';
import { continuationTitle } from '../../model/flow/with-result.ts';
import type { Assessment, Change, Task, Wait } from '../../model/task.ts';
import { asPlayError } from '../../util/errors.ts';
import { resourcesBeside } from '../predict/claims.ts';
import { withConsequences } from '../predict/consequences.ts';
import { foresee } from '../predict/foresee.ts';
import { Prediction } from '../predict/prediction.ts';
import type { Shell } from '../schedule/hosts/shells.ts';
import type { StepRecords } from '../undo/step-records.ts';
import { Answers } from './answers.ts';
import { BeforeWait } from './before-wait.ts';
import { Blocks } from './blocks.ts';
import type { Calls } from './calls/calls.ts';
import {
  exitFailure,
  failed,
  interruptedApply,
  lastLines,
  refuseWithoutUser,
  unanswered,
  withPending,
} from './failures.ts';
import type { ConvergeOptions } from './options.ts';
import { describeChange, type TaskOutcome } from './outcome.ts';
import { Results } from './results.ts';
import { isCondition, resultOf } from './script-result.ts';
import { StepMarkers } from './step-markers.ts';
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
  #records: StepRecords | undefined;
  #calls: Calls | undefined;
  /** All parts share this list, and see what is inserted. */
  readonly #tasks: Task[];
  /** For each task that has run here, the last answer of its script; null if it needed none. */
  readonly #replies = new Map<Task, Reply | null>();

  constructor(tasks: Task[], options: ConvergeOptions) {
    const { selected, progress } = options;
    this.#options = options;
    this.#tasks = tasks;
    this.#markers = new StepMarkers(tasks, options.turns.steps, (text) => progress.warn(text));
    this.#prediction = new Prediction(options.pendingChanges, options.isShipped);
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
    if (outcome.status !== 'failed') return { ...outcome, durationMs };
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
        const text = task.say();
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
      const assessment = await this.#assess(index, task);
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
      const made = await this.#applyInTurn(index, task);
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
      tasks: this.#tasks,
      options: this.#options,
      answers: this.#answers,
      markers: this.#markers,
      prediction: this.#prediction,
      replies: this.#replies,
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
    const look = async () => this.#read(await this.#answers.alone(index), task).changes;
    await waitUntilNothingDiffers(wait, {
      look,
      shell: this.#options.shell(undefined),
      signals: [signal, endsWaits],
    });
    // While it waited, others may have changed anything.
    this.#shellOf(task).outdate();
    this.#answers.drop();
  }

  /** @returns the changes that were made; undefined if they were not confirmed */
  async #applyInTurn(index: number, task: Task): Promise<readonly Change[] | undefined> {
    const key = task.options.oneAtATime;
    if (key === undefined) return this.#applyIfNeeded(index, task);
    const { turns, host } = this.#options;
    const work = async () => {
      // While this host waited for its turn, another one may have changed what it reads.
      this.#answers.dropAfterChange();
      return this.#applyIfNeeded(index, task);
    };
    return task.type === 'handler'
      ? turns.takeForHandler(key, { host, title: task.title }, work)
      : turns.take(key, work);
  }

  async #applyIfNeeded(index: number, task: Task): Promise<readonly Change[] | undefined> {
    let assessment = await this.#assess(index, task);
    while (this.#answers.isStale(index)) assessment = await this.#assess(index, task);
    assessment = await withConsequences(task, assessment, this.#shellOf(task), false);
    const { changes } = assessment;
    if (changes.length === 0) return [];
    const isReadOnly = task.judge?.hasChanged === false;
    if (!isReadOnly && (await this.#options.confirm?.(task, changes)) === false) return undefined;
    return this.#apply(index, task, assessment);
  }

  async #apply(index: number, task: Task, assessment: Assessment): Promise<readonly Change[] | undefined> {
    const { progress } = this.#options;
    progress.applying(index, this.#records?.placeOf(task));
    this.#beforeWait.notifiedBy(task);
    const apply = assessment.apply();
    this.#options.onApply?.(task, apply);
    const options: ApplyOptions = {
      title: task.title,
      apply,
      as: task.options.as,
      timeLimit: task.options.timeLimit,
      before: this.#markers.before(task),
      onTransfer: (transfer) => progress.transfer?.(index, transfer),
      onLine: (stream, line) => progress.line(index, stream, line),
    };
    const applied = this.#answers.change(
      index,
      task.always ? index + 1 : index,
      options,
      (later) => this.#records?.around([{ task, assessment, apply }, ...later], options) ?? options,
    );
    const reply = await applied.catch((thrown: unknown) => {
      throw interruptedApply(thrown, task);
    });
    if (reply === 'outdated') return this.#applyIfNeeded(index, task);
    if (reply === 'timeout') {
      throw failed(`the change timed out after ${task.options.timeLimit ?? 600} s`, {
        next: 'check what hangs on the host, or give the task a higher timeLimit',
      });
    }
    if (reply === 'died') throw failed('the shell that made the change was killed', {});
    this.#replies.set(task, reply);
    const { failure = exitFailure, hasChanged = () => true } = task.judge ?? {};
    const what = failure(reply);
    if (what !== undefined) throw failed(what, { why: lastLines(reply) });
    // A download checks itself, and its source may have grown since.
    if (task.download) await this.#shellOf(task).download(task.download.path, task.download.to);
    else if (!task.always) await this.#verify(index, task);
    const verdict = task.options.retry?.until?.(reply) ?? true;
    if (verdict !== true) throw failed('the condition of retry.until is false', { why: verdict });
    if (hasChanged !== false && hasChanged(reply)) return assessment.changes;
    const script = this.#markers.withdraw(task);
    if (script)
      await this.#answers.change(index, index + 1, { title: task.title, apply: { script }, onLine() {} });
    return [];
  }

  async #verify(index: number, task: Task): Promise<void> {
    const { changes } = await this.#assess(index, task);
    if (changes.length === 0) return;
    throw failed('the change ran without error, but the host still differs', {
      why: changes.map(describeChange).join('\n'),
    });
  }

  /**
   * Determines the changes that the task needs. If that fails, the task is probed once more, alone: the other probes may have
   * used up the time limit, or the answer may be outdated.
   */
  async #assess(index: number, task: Task): Promise<Assessment> {
    const answer = await this.#answers.of(index);
    try {
      return this.#read(answer, task);
    } catch (thrown) {
      // In check mode the task may depend on an earlier change that was not made. Then a second probe gives the same answer,
      // so it is needed only if there was no answer at all.
      const answered = answer !== undefined && typeof answer !== 'string';
      if (answered && this.#prediction.awaited(task) !== undefined) throw thrown;
      return this.#read(await this.#answers.alone(index), task);
    }
  }

  #read(answer: Answer, task: Task): Assessment {
    if (answer === undefined || typeof answer === 'string')
      throw unanswered(answer, task, this.#shellOf(task).lookSeconds);
    refuseWithoutUser(answer, task, this.#prediction.awaited(task) !== undefined);
    const reply = this.#markers.visible(task, answer);
    if (task.continuation && isCondition(task)) this.#replies.set(task, reply);
    const step = () => resourcesBeside(task, this.#tasks.filter(this.#options.selected));
    return task.assess(reply, this.#prediction.pending(task), undefined, step);
  }

  #shellOf({ options }: Task): Shell {
    return this.#options.shell(options.on);
  }
}
