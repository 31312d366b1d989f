import PQueue from 'p-queue';
import type { Shell } from '../../host/session.ts';
import { isHandlerTask } from '../../model/handler.ts';
import type { Turn } from '../../model/handler-turns.ts';
import { strictFailure } from '../../model/results/strict.ts';
import type { Task } from '../../model/task.ts';
import { failed } from './failures.ts';
import type { Outcome } from './outcome.ts';
import { StepOrder } from './step-markers.ts';

/** The handlers with `oneAtATime` that failed in earlier runs. */
export interface EarlierTurns {
  /** Waits for the hosts that must repeat their turn before this one. @returns a turn that has still not succeeded */
  wait(turn: Turn): Promise<Turn | undefined>;
  repair(turn: Turn): void;
}

type Failure = Pick<Turn, 'host' | 'title'>;

interface TurnStep {
  readonly host: string;
  readonly earlierTurns?: EarlierTurns;
  readonly turnScope?: string;
  isFatal(code: 'failed-turn'): boolean;
  shell(on: string | undefined): Shell;
}

/** Coordinates the steps of all hosts of a run. */
export class Turns {
  /** Which steps run at the same time. */
  readonly steps = new StepOrder();
  /** The source of each file that a task saves on the controller. */
  readonly downloads = new Map<string, string>();
  readonly #queues = new Map<string, PQueue>();
  readonly #delegates = new WeakMap<Shell, PQueue>();
  /** The handler that failed in a turn, by key. */
  readonly #failed = new Map<string, Turn>();
  /** The task or handler that failed in a turn, by scope and key. */
  readonly #failures = new Map<string, Failure>();

  /** Runs all attempts of a task. Other hosts wait for the last attempt, because only that one can be a failure. */
  around(task: Task, step: TurnStep, work: () => Promise<Outcome>): Promise<Outcome> {
    const { oneAtATime, retry } = task.options;
    if (oneAtATime === undefined || !retry || !step.isFatal('failed-turn')) return work();
    return this.#queue(`retry\n${oneAtATime}`).add(async () => {
      const outcome = await work();
      // The last attempt may have needed no change, and so no turn.
      if (outcome.status !== 'failed') this.#forget(task, step);
      return outcome;
    });
  }

  /**
   * Calls `work` after all earlier tasks with the same `oneAtATime` have ended. After a failed handler, the service may be down on
   * that host. The same handler could take it down on all others, so they keep their handlers pending.
   */
  async take<T>(task: Task, step: TurnStep, change: () => Promise<T>): Promise<T> {
    const key = task.options.oneAtATime;
    if (key === undefined) return change();
    const queue = this.#queue(key);
    const turn = isHandlerTask(task) && task.turnOn(step.host);
    if (!turn) return queue.add(() => this.#unlessFailed(task, step, change));
    const earlier = await step.earlierTurns?.wait(turn);
    return queue.add(async () => {
      const cause = this.#failed.get(key) ?? earlier;
      if (cause !== undefined && cause.host !== turn.host) {
        const apply = { script: task.markTurn(cause) };
        await step.shell(task.options.on).apply({ title: task.title, apply }, []);
        throw failed(`not started, because "${cause.title}" failed on ${cause.host}`, {
          why: 'these handlers run on one host at a time, and a failure stops them, so that it affects only one host',
          next: `resolve the error that ${cause.host} has reported, and run the playbook again; the handler stays pending until it has succeeded there, unless --limit excludes that host`,
        });
      }
      const result = await this.#unlessFailed(task, step, () => {
        // Also counts a lost connection: the state of that host is unknown.
        this.#failed.set(key, turn);
        return change();
      });
      this.#failed.delete(key);
      step.earlierTurns?.repair(turn);
      return result;
    });
  }

  async #unlessFailed<T>(task: Task, step: TurnStep, change: () => Promise<T>): Promise<T> {
    if (task.blocks?.some(({ part }) => part !== 'tasks')) return change();
    const key = failureKey(task, step);
    const cause = this.#failures.get(key);
    if (cause && cause.host !== step.host && step.isFatal('failed-turn'))
      throw strictFailure(
        `not started, because "${cause.title}" failed on ${cause.host} with the same oneAtATime`,
        'failed-turn',
      );
    if (!cause && !task.options.ignoreFailure)
      this.#failures.set(key, { host: step.host, title: task.title });
    const result = await change();
    this.#forget(task, step);
    return result;
  }

  #forget(task: Task, step: TurnStep): void {
    const key = failureKey(task, step);
    const cause = this.#failures.get(key);
    if (cause?.host === step.host && cause.title === task.title) this.#failures.delete(key);
  }

  #queue(key: string): PQueue {
    return this.#queues.getOrInsertComputed(key, () => new PQueue({ concurrency: 1 }));
  }

  /** Queues the delegated tasks of one shell. Otherwise, each change would make all waiting tasks probe the host again. */
  onDelegate<T>(shell: Shell, work: () => Promise<T>): Promise<T> {
    return this.#delegates.getOrInsertComputed(shell, () => new PQueue({ concurrency: 1 })).add(work);
  }
}

function failureKey({ options }: Task, { turnScope }: TurnStep): string {
  return `${turnScope}\n${options.oneAtATime}`;
}
