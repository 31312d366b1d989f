import type { ApplyOptions } from '../../host/session-options.ts';
import type { Assessment, Change, Task } from '../../model/task.ts';
import type { StepRecords } from '../../undo/record/step-records.ts';
import { withConsequences } from '../predict/consequences.ts';
import type { Shell } from '../schedule/hosts/shells.ts';
import type { Assessor, StepParts } from './assessor.ts';
import { exitFailure, failed, interruptedApply, lastLines } from './failures.ts';
import { describeChange } from './outcome.ts';
import { startTemporaryState } from './temporary-states.ts';

interface Parts extends StepParts {
  readonly assessor: Assessor;
  readonly records: () => StepRecords | undefined;
  readonly notifiedBy: (task: Task) => void;
}

/** Makes the change of a task, and verifies it. */
export class Applier {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** @returns the changes that were made; undefined if they were not confirmed */
  async inTurn(index: number, task: Task): Promise<readonly Change[] | undefined> {
    const key = task.options.oneAtATime;
    if (key === undefined) return this.#applyIfNeeded(index, task);
    const { turns, host } = this.#parts.options;
    const work = async () => {
      // While this host waited for its turn, another one may have changed what it reads.
      this.#parts.answers.dropAfterChange();
      return this.#applyIfNeeded(index, task);
    };
    return task.type === 'handler'
      ? turns.takeForHandler(key, { host, title: task.title }, work)
      : turns.take(key, work);
  }

  async #applyIfNeeded(index: number, task: Task): Promise<readonly Change[] | undefined> {
    let assessment = await this.#parts.assessor.assess(index, task);
    while (this.#parts.answers.isStale(index)) assessment = await this.#parts.assessor.assess(index, task);
    assessment = await withConsequences(task, assessment, this.#shellOf(task), false);
    const { changes } = assessment;
    if (changes.length === 0) return [];
    const isReadOnly = task.judge?.hasChanged === false;
    if (!isReadOnly && (await this.#parts.options.confirm?.(task, changes)) === false) return undefined;
    return this.#apply(index, task, assessment);
  }

  async #apply(index: number, task: Task, assessment: Assessment): Promise<readonly Change[] | undefined> {
    const { progress } = this.#parts.options;
    progress.applying(index, this.#parts.records()?.placeOf(task));
    this.#parts.notifiedBy(task);
    const apply = assessment.apply();
    this.#parts.options.onApply?.(task, apply);
    startTemporaryState(task);
    const options: ApplyOptions = {
      title: task.title,
      apply,
      as: task.options.as,
      timeLimit: task.options.timeLimit,
      before: this.#parts.markers.before(task),
      onTransfer: (transfer) => progress.transfer?.(index, transfer),
      onLine: (stream, line) => progress.line(index, stream, line),
    };
    const applied = this.#parts.answers.change(
      index,
      task.always ? index + 1 : index,
      options,
      (later) => this.#parts.records()?.around([{ task, assessment, apply }, ...later], options) ?? options,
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
    this.#parts.replies.set(task, reply);
    const { failure = exitFailure, hasChanged = () => true } = task.judge ?? {};
    const what = failure(reply);
    if (what !== undefined) throw failed(what, { why: lastLines(reply) });
    // A download checks itself, and its source may have grown since.
    if (task.download) await this.#shellOf(task).download(task.download.path, task.download.to);
    else if (!task.always) await this.#verify(index, task);
    const verdict = task.options.retry?.until?.(reply) ?? true;
    if (verdict !== true) throw failed('the condition of retry.until is false', { why: verdict });
    if (hasChanged !== false && hasChanged(reply)) return assessment.changes;
    const script = this.#parts.markers.withdraw(task);
    if (script)
      await this.#parts.answers.change(index, index + 1, {
        title: task.title,
        apply: { script },
        onLine() {},
      });
    return [];
  }

  async #verify(index: number, task: Task): Promise<void> {
    const { changes } = await this.#parts.assessor.assess(index, task);
    if (changes.length === 0) return;
    throw failed('the change ran without error, but the host still differs', {
      why: changes.map(describeChange).join('\n'),
    });
  }

  #shellOf({ options }: Task): Shell {
    return this.#parts.options.shell(options.on);
  }
}
