import type { Fact, Probe } from '../../model/fact.ts';
import { innermostPruned } from '../../model/flow/pruning.ts';
import { notified } from '../../model/handler.ts';
import type { Status } from '../../model/results/events.ts';
import type { Assessment, Handler, Task } from '../../model/task.ts';
import type { BlockOrigin } from '../../run/schedule/hosts/playbook-origin.ts';
import type { Script } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import type { WarningCode } from '../../validation/rules/warning-codes.ts';

// What a `pruned` block and its step know of each other.

export interface PrunedBlock {
  readonly name: string;
  readonly adopt: boolean;
  readonly force: boolean;
  readonly maxRemoved?: number | undefined;
  readonly handlers: readonly Handler[];
  open(context: PruneContext): Pruner;
}

/** A failed removal that is tried again after these blocks. */
export interface Postponed {
  readonly task: Task;
  readonly file: string;
  readonly blocks: Set<string>;
}

/** Resources that stay although they have left a block. They fail the run if one gives access, and otherwise are a warning and drift. */
export interface Kept {
  readonly block: string;
  readonly what: string;
  readonly next: string;
  readonly isAccess: boolean;
}

/** One step on one host. */
export interface PruneContext {
  readonly host: string;
  readonly origin: BlockOrigin;
  /** The play's name. */
  readonly play: string;
  /** The play's user. */
  readonly user: string | undefined;
  readonly loginUser: string;
  /** In check mode: the predicted changes of the host's records in this run, by file. */
  readonly predicted: Map<string, string | undefined> | undefined;
  /** Shared by the host's steps. Undefined if a later step may not run in this process. */
  readonly postponed: Set<Postponed> | undefined;
  isInInventory(host: string): boolean;
  /** Whether the play has the host, without regard to the limit. */
  isInPlay(host: string): boolean;
  /** Whether an earlier step had this block. */
  isPast(block: string): boolean;
  /** The host's tasks in the other steps, as far as they are known. Undefined if a role that `--role` excludes has an error. */
  otherTasks(): Promise<readonly Task[] | undefined>;
  /** The names of the resources that finished tasks of this run manage. */
  managed(): Iterable<string>;
  query<T>(fact: Fact<T>): Promise<T>;
  /** What follows if this block's removal needs consent. @param end the block's last task */
  consent(end: Task, acceptsAllow: boolean): 'nothing' | 'warning' | 'error';
  warn(text: string, code?: WarningCode): void;
  /** Reports it at the end of the run. */
  keeps(kept: Kept): void;
  /** Adds a record from a server's list, so that the run reports its resource if the block does not remove it. */
  found(file: string, text: string): void;
  /** Notes the instances of servers whose lists the block has taken over. */
  succeeds(block: string, instances: readonly string[]): void;
  /** Called if the step has not failed. @param isPruned false if the block may have left a removal undone */
  ended(block: string, isPruned: boolean): void;
}

/** Gets the reply to a task's probe, from the step's last round trip if that is still valid. */
export type AskProbe = (probe: Probe) => Promise<Reply | undefined>;

/** The step of a block. */
export interface BlockStep {
  readonly tasks: readonly Task[];
  readonly ask: AskProbe;
  isSelected(task: Task): boolean;
}

/** Keeps the records of all blocks in a step. */
export interface Pruner {
  /** Gets each task of the step. Throws if a block can't contain it. */
  add(task: Task): void;
  /** Throws if the block must not start. @param state the state of its last task */
  begin(end: Task, state: unknown, step: BlockStep): Promise<void>;
  /** The script that records a change before it is made. */
  before(task: Task, assessment: Assessment): Script | undefined;
  /** The paths of the files that this script creates. */
  newRecords(task: Task, assessment: Assessment): readonly string[];
  done(task: Task, status: Status | 'excluded'): void;
  /** The tasks that follow the last task of a block. @param state the state of that task */
  removals(end: Task, state: unknown, step: BlockStep): Promise<readonly Task[]>;
  /** Replaces `removals` if the last task is not selected. */
  skip(end: Task, step: BlockStep): Promise<void>;
  /** For a failed task: the later blocks after which it is tried again, if any. */
  postpone(task: Task): readonly string[];
  /** The postponed removals that are due at the end of the step. */
  retries(): readonly Task[];
  /** The tasks that update the records at the end of the step. After a failure, they only add to the lists on servers. */
  updates(isOk: boolean): readonly Task[];
}

/** The handlers that a task notifies, or that its block declares for removals. */
export function knownHandlers(task: Task): readonly Handler[] {
  return [...notified(task), ...(prunedBlockOf(task)?.handlers ?? [])];
}

/** The innermost `pruned` block that contains the task; undefined within `unpruned`. */
export function prunedBlockOf(task: Task): PrunedBlock | undefined {
  return innermostPruned(task) as PrunedBlock | undefined;
}
