import PQueue from 'p-queue';
import { isHandlerTask } from '../../model/handler.ts';
import type { Turn } from '../../model/handler-turns.ts';
import type { Task } from '../../model/task.ts';
import { failed } from '../../run/converge/failures.ts';
import type { Outcome } from '../../run/converge/outcome.ts';
import type { HostStep, TaskHooks } from '../../run/converge/step.ts';
import type { Entry } from '../../run/converge/task-list.ts';
import { strictFailure } from '../../validation/rules/strict.ts';

/** The handlers with `oneAtATime` that failed in earlier runs. */
export interface EarlierTurns {
  /** Waits for the hosts that must repeat their turn before this one. @returns a turn that has still not succeeded */
  wait(turn: Turn): Promise<Turn | undefined>;
  repair(turn: Turn): void;
}

type Failure = Pick<Turn, 'host' | 'title'>;

interface TurnScope {
  readonly earlierTurns?: EarlierTurns;
  /** For the rule `failed-turn`, only failures in the same scope count, so that a play that cleans up can start. */
  readonly turnScope?: string;
}

type TurnStep = TurnScope & Pick<HostStep, 'host' | 'isFatal' | 'shell'>;

/** The turns of the tasks with `oneAtATime`, on all hosts of a run. */
export class Turns {
  readonly #queues = new Map<string, PQueue>();
  /** The handler that failed in a turn, by key. */
  readonly #failed = new Map<string, Turn>();
  /** The task or handler that failed in a turn, by scope and key. */
  readonly #failures = new Map<string, Failure>();

  /** The hooks for one step. */
  hooks(scope: TurnScope = {}): TaskHooks {
    const takesTurns = ({ task }: Entry) => task.options.oneAtATime !== undefined;
    return {
      task: (entry, step, next) =>
        takesTurns(entry) ? this.#attempts(entry.task, { ...step, ...scope }, next) : next(),
      turn: (entry, step, next) => {
        if (!takesTurns(entry)) return next();
        return this.#take(entry.task, { ...step, ...scope }, () => {
          // While this host waited for its turn, another one may have changed what it reads.
          if (!entry.task.call) step.answers.dropAfterChange();
          return next();
        });
      },
    };
  }

  /** Runs all attempts of a task. Other hosts wait for the last attempt, because only that one can be a failure. */
  #attempts(task: Task, step: TurnStep, work: () => Promise<Outcome>): Promise<Outcome> {
    const { oneAtATime, retry } = task.options;
    if (!retry || !step.isFatal('failed-turn')) return work();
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
  async #take<T>(task: Task, step: TurnStep, change: () => Promise<T>): Promise<T> {
    const { oneAtATime: key = '' } = task.options;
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
}

function failureKey({ options }: Task, { turnScope }: TurnStep): string {
  return `${turnScope}\n${options.oneAtATime}`;
}
