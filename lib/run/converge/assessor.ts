import type { Answer } from '../../host/look.ts';
import type { Reply } from '../../model/fact.ts';
import type { Assessment, Task } from '../../model/task.ts';
import { resourcesBeside } from '../predict/claims.ts';
import type { Prediction } from '../predict/prediction.ts';
import type { Answers } from './answers.ts';
import { refuseWithoutUser, unanswered } from './failures.ts';
import type { ConvergeOptions } from './options.ts';
import { isCondition } from './script-result.ts';
import type { StepMarkers } from './step-markers.ts';

/** What the parts of one host's step share. */
export interface StepParts {
  readonly tasks: readonly Task[];
  readonly options: ConvergeOptions;
  readonly answers: Answers;
  readonly markers: StepMarkers;
  readonly prediction: Prediction;
  /** For each task that has run here, the last answer of its script; null if it needed none. */
  readonly replies: Map<Task, Reply | null>;
}

/** Turns the answers of probes into the changes that tasks need. */
export class Assessor {
  readonly #parts: StepParts;

  constructor(parts: StepParts) {
    this.#parts = parts;
  }

  /**
   * Determines the changes that the task needs. If that fails, the task is probed once more, alone: the other probes may have
   * used up the time limit, or the answer may be outdated.
   */
  async assess(index: number, task: Task): Promise<Assessment> {
    const answer = await this.#parts.answers.of(index);
    try {
      return this.read(answer, task);
    } catch (thrown) {
      // In check mode the task may depend on an earlier change that was not made. Then a second probe gives the same answer,
      // so it is needed only if there was no answer at all.
      const answered = answer !== undefined && typeof answer !== 'string';
      if (answered && this.#parts.prediction.awaited(task) !== undefined) throw thrown;
      return this.read(await this.#parts.answers.alone(index), task);
    }
  }

  read(answer: Answer, task: Task): Assessment {
    if (answer === undefined || typeof answer === 'string')
      throw unanswered(answer, task, this.#parts.options.shell(task.options.on).lookSeconds);
    refuseWithoutUser(answer, task, this.#parts.prediction.awaited(task) !== undefined);
    const reply = this.#parts.markers.visible(task, answer);
    if (task.continuation && isCondition(task)) this.#parts.replies.set(task, reply);
    const step = () => resourcesBeside(task, this.#parts.tasks.filter(this.#parts.options.selected));
    return task.assess(reply, this.#parts.prediction.pending(task), undefined, step);
  }
}
