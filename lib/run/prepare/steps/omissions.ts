import { nameTest } from '../../../inventory/patterns/names.ts';
import { isHandlerTask } from '../../../model/handler.ts';
import { driftSupportOf } from '../../../model/kinds/support.ts';
import { NOT_CHECKED } from '../../../model/results/events.ts';
import type { Task } from '../../../model/task.ts';
import { didYouMean } from '../../../util/text/nearest.ts';
import type { OmitOptions, RunOptions } from '../../options.ts';
import type { PlannedPlay } from '../plan.ts';
import type { PlannedStep } from './planned-step.ts';

/** Why a task does not run on a host; undefined if it does. */
export type WhyOmitted = (host: string, task: Task) => string | undefined;

type Options = OmitOptions & Pick<RunOptions, 'drift'>;

/**
 * Omits tasks that the user does not want. Their steps still run: others may need the values
 * that they hand on.
 */
export class Omissions {
  readonly #options: Options;
  /** The play with the first task that runs. Each of its batches begins there. */
  #first: PlannedPlay | undefined;
  readonly #titles = new Set<string>();

  constructor(options: Options = {}) {
    this.#options = options;
  }

  /** Returns a function for one batch of a play. Call it for each step, in order, with the tasks of all hosts. */
  forBatch(
    play: PlannedPlay,
  ): (plannedStep: PlannedStep, tasks: ReadonlyMap<string, readonly Task[]>) => WhyOmitted {
    let hasBegun = this.#options.startAtTask === undefined;
    return (plannedStep, tasks) => {
      hasBegun ||= this.#first !== undefined && this.#first !== play;
      // A host without the task to start at runs no task of this step.
      const early = new Map<string, ReadonlySet<Task>>();
      for (const [host, all] of hasBegun ? [] : tasks) {
        const own = all.filter((task) => !isHandlerTask(task));
        const titles = own.flatMap(({ title, label = title }) => [title, label]);
        const first = Math.floor(this.#findStart(play, titles) / 2);
        hasBegun ||= first >= 0;
        early.set(host, new Set(first < 0 ? own : own.slice(0, first)));
      }
      return (host, task) => {
        if (early.get(host)?.has(task)) return 'before --start-at-task';
        if (this.#options.drift && driftSupportOf(task) === 'counted' && plannedStep.selected(task))
          return `${NOT_CHECKED}${task.continuation ? 'other tasks depend on its result' : 'it sets a state'}, but drift runs no actions`;
        return undefined;
      };
    };
  }

  /** For a play of another program: where it is, relative to the task to start at. */
  position(play: PlannedPlay, titles: readonly string[]): 'before' | 'at' | 'after' {
    if (this.#options.startAtTask === undefined || this.#first !== undefined) return 'after';
    return this.#findStart(play, titles) < 0 ? 'before' : 'at';
  }

  /** Why no task was run; undefined if the task to start at was found. */
  get mistake(): string | undefined {
    const { startAtTask: title } = this.#options;
    if (title === undefined || this.#first !== undefined) return undefined;
    const advice = didYouMean(title, this.#titles) ?? '--list-tasks shows the titles';
    return `--start-at-task: no task is called "${title}", so none was run; ${advice}`;
  }

  /** The index of the task to start at, or -1. Records the titles, and the play if it has that task. */
  #findStart(play: PlannedPlay, titles: readonly string[]): number {
    const { startAtTask: wanted = '' } = this.#options;
    const isLike = wanted.includes('*') ? nameTest(wanted) : () => false;
    for (const title of titles) this.#titles.add(title);
    const index = titles.findIndex((title) => title === wanted || isLike(title));
    if (index >= 0) this.#first = play;
    return index;
  }
}
