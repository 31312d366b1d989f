// The interface between `pruned` and the engine.

import type { Script } from '../../util/sh.ts';
import type { Fact } from '../fact.ts';
import { notified } from '../handler.ts';
import type { Status } from '../results/events.ts';
import type { Assessment, Handler, Task } from '../task.ts';
import { hasTrait } from '../type-traits.ts';
import { isRescue } from './block.ts';

/** The key of the task's `removal`, if its type has one. Another copy of the library finds it too. */
export const REMOVAL = Symbol.for('ts-play.removal.1');

export interface PrunedBlock {
  readonly name: string;
  readonly adopt: boolean;
  readonly handlers: readonly Handler[];
  open(context: PruneContext): Pruner;
}

/** One step on one host. */
export interface PruneContext {
  readonly host: string;
  /** The play's user. */
  readonly user: string | undefined;
  readonly loginUser: string;
  /** In check mode: the predicted changes of the host's records in this run, by file. */
  readonly predicted: Map<string, string | undefined> | undefined;
  isInInventory(host: string): boolean;
  /** The host's tasks in the other steps, as far as they are known. Undefined if the run has not loaded all roles. */
  otherTasks(): Promise<readonly Task[] | undefined>;
  /** The names of the resources that finished tasks of this run manage. */
  managed(): Iterable<string>;
  query<T>(fact: Fact<T>): Promise<T>;
  warn(text: string): void;
}

/** Keeps the records of all blocks in a step. */
export interface Pruner {
  /** Gets each task of the step. Throws if a block can't contain it. */
  add(task: Task): void;
  /** The script that records a change before it is made. */
  before(task: Task, assessment: Assessment): Script | undefined;
  done(task: Task, status: Status | 'excluded'): void;
  /** The tasks that follow the last task of a block. @param state the state of that task */
  removals(end: Task, state: unknown, all: readonly Task[]): Promise<readonly Task[]>;
  /** The tasks that update the records after the step has succeeded. */
  updates(): readonly Task[];
}

/** The innermost `pruned` block that contains the task. */
export function prunedBlockOf({ blocks = [] }: Task): PrunedBlock | undefined {
  return Reflect.get(blocks.findLast((part) => 'pruned' in part) ?? {}, 'pruned');
}

/** The handlers that a task notifies, or that its block declares for removals. */
export function knownHandlers(task: Task): readonly Handler[] {
  return [...notified(task), ...(prunedBlockOf(task)?.handlers ?? [])];
}

/** Moves the end of each block behind the last `withResult`, whose follow-up tasks may take over a resource. */
export function withLateRemovals(tasks: readonly Task[]): readonly Task[] {
  const last = tasks.findLastIndex((task) => task.continuation);
  const ends = tasks.filter(
    (task, at) => at < last && hasTrait(task, 'endsPrunedBlock') && !task.confirmed && !isRescue(task),
  );
  const moved = ends.map((task) => ({ ...task, blocks: task.blocks?.slice(-1) ?? [] }));
  return [...tasks.filter((task) => !ends.includes(task)), ...moved];
}
